// One of three nodes of hashicorp/raft on BoltDB, for the comparison: <index> <raft base port> <kv base port> <data dir>.
// A request is an id (4 bytes), an operation (1), a key (16) and, for a write, a value (BYTES, or 256).
// A reply is the id, 1 for success, and the length (4) and bytes of a value.
package main

import (
	"bufio"
	"encoding/binary"
	"encoding/gob"
	"fmt"
	"io"
	"net"
	"os"
	"strconv"
	"sync"
	"time"

	"github.com/hashicorp/raft"
	boltdb "github.com/hashicorp/raft-boltdb"
)

const headBytes, keyBytes = 5, 16
const write, linearizableRead = 0, 1

var valueBytes = 256

type values map[string][]byte

func (v values) Release() {}

func (v values) Persist(sink raft.SnapshotSink) error {
	if err := gob.NewEncoder(sink).Encode(v); err != nil {
		return err
	}
	return sink.Close()
}

type machine struct {
	sync.RWMutex
	state values
}

func (m *machine) Apply(entry *raft.Log) any {
	m.Lock()
	defer m.Unlock()
	m.state[string(entry.Data[:keyBytes])] = entry.Data[keyBytes:]
	return nil
}

func (m *machine) Snapshot() (raft.FSMSnapshot, error) {
	copied := values{}
	for key, value := range m.state {
		copied[key] = value
	}
	return copied, nil
}

func (m *machine) Restore(from io.ReadCloser) error {
	m.Lock()
	defer m.Unlock()
	return gob.NewDecoder(from).Decode(&m.state)
}

func (m *machine) answer(node *raft.Raft, request []byte) []byte {
	var err error
	var value []byte
	if request[4] == write {
		err = node.Apply(request[headBytes:], 0).Error()
	} else {
		if request[4] == linearizableRead {
			err = node.VerifyLeader().Error()
		}
		m.RLock()
		value = m.state[string(request[headBytes:])]
		m.RUnlock()
	}
	reply := append(request[:4:4], 0)
	if err == nil {
		reply[4] = 1
	}
	return append(binary.LittleEndian.AppendUint32(reply, uint32(len(value))), value...)
}

func (m *machine) serve(node *raft.Raft, client net.Conn) {
	defer client.Close()
	replies := make(chan []byte, 1024)
	go func() {
		output := bufio.NewWriterSize(client, 64<<10)
		for reply := range replies {
			if output.Write(reply); len(replies) == 0 {
				output.Flush()
			}
		}
	}()
	for input := bufio.NewReaderSize(client, 64<<10); ; {
		size := headBytes + keyBytes
		if head, err := input.Peek(headBytes); err == nil && head[4] == write {
			size += valueBytes
		}
		request := make([]byte, size)
		if _, err := io.ReadFull(input, request); err != nil {
			return
		}
		go func() { replies <- m.answer(node, request) }()
	}
}

func must[T any](result T, err error) T {
	if err != nil {
		panic(err)
	}
	return result
}

func main() {
	if size := os.Getenv("BYTES"); size != "" {
		valueBytes = must(strconv.Atoi(size))
	}
	index, directory := must(strconv.Atoi(os.Args[1])), os.Args[4]
	address := func(base string, node int) string { return fmt.Sprintf("127.0.0.1:%d", must(strconv.Atoi(base))+node) }
	var members raft.Configuration
	for node := 0; node < 3; node++ {
		at := address(os.Args[2], node)
		members.Servers = append(members.Servers, raft.Server{ID: raft.ServerID(at), Address: raft.ServerAddress(at)})
	}
	options := raft.DefaultConfig()
	options.LocalID, options.LogLevel = members.Servers[index].ID, "WARN"
	snapshots := must(raft.NewFileSnapshotStore(directory, 2, os.Stderr))
	log := must(boltdb.NewBoltStore(directory + "/log"))
	transport := must(raft.NewTCPTransport(string(options.LocalID), nil, 8, 10*time.Second, os.Stderr))
	state := &machine{state: values{}}
	node := must(raft.NewRaft(options, state, log, log, snapshots, transport))
	node.BootstrapCluster(members)
	for listener := must(net.Listen("tcp", address(os.Args[3], index))); ; {
		go state.serve(node, must(listener.Accept()))
	}
}
