# Three nodes. Set the image below, then: kubectl apply -f deploy/kubernetes.yaml
# Every pod of the Kubernetes cluster can reach the nodes, so set security.* and admin_api.* where some aren't trusted.

# Gives each pod a stable DNS name, for peers and for gRPC clients.
apiVersion: v1
kind: Service
metadata:
  name: replicated-service-nodes
spec:
  clusterIP: None
  # A node is ready only after it has found the others, so it needs their names before that.
  publishNotReadyAddresses: true
  selector: { app: replicated-service }
  ports:
    - { name: peers, port: 7000, targetPort: peers }
---
# For callers over HTTP. It sends them to ready pods only.
apiVersion: v1
kind: Service
metadata:
  name: replicated-service
spec:
  selector: { app: replicated-service }
  ports:
    - { name: http, port: 8080, targetPort: http }
---
# Evictions leave a majority running.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: replicated-service
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: replicated-service }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: replicated-service
spec:
  serviceName: replicated-service-nodes
  # This number alone changes no voters: also change CONSENSUS_PEERS, and run rsctl member add or remove.
  replicas: 3
  # By default, Kubernetes would wait for pod 0, and pod 0 for the others. Updates still replace one pod at a time.
  # They don't wait for a lower pod that is down, so update only while all are ready.
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app: replicated-service }
  template:
    metadata:
      labels: { app: replicated-service }
    spec:
      enableServiceLinks: false
      automountServiceAccountToken: false
      # Longer than preStop and the host's shutdown timeout (30 s) together.
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 1654
        runAsGroup: 1654
        fsGroup: 1654
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      # Only preferred, so that the pods also start on one computer. Require it in production.
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: { app: replicated-service }
      containers:
        - name: node
          image: registry.example/replicated-service:1
          ports:
            - { name: peers, containerPort: 7000 }
            - { name: http, containerPort: 8080 }
          env:
            - name: POD_NAMESPACE
              valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
            # A pod's IP address may go to a pod of another cluster. Nodes and clients tell them apart by this name.
            - { name: CONSENSUS_CLUSTER_ID, value: replicated-service.$(POD_NAMESPACE) }
            - name: CONSENSUS_NODE_ID
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: CONSENSUS_BIND_ADDR
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
            - name: CONSENSUS_PEERS
              value: >-
                replicated-service-0=replicated-service-0.replicated-service-nodes.$(POD_NAMESPACE).svc:7000,
                replicated-service-1=replicated-service-1.replicated-service-nodes.$(POD_NAMESPACE).svc:7000,
                replicated-service-2=replicated-service-2.replicated-service-nodes.$(POD_NAMESPACE).svc:7000
            - { name: CONSENSUS_BOOTSTRAP, value: never }
            - { name: CONSENSUS_STORAGE_PATH, value: /data }
            # This store keeps no entries in memory, which matters under a memory limit.
            - { name: CONSENSUS_STORAGE__TYPE, value: journal }
            - { name: CONSENSUS_ADVANCED__DRAIN_ON_SIGNAL, value: "true" }
            - { name: ASPNETCORE_HTTP_PORTS, value: "8080" }
            # Without a limit, the node would count on all processors of the host. Raise this if you request more than two.
            # Remove it on hosts with fewer than four, or under a limit.
            - { name: DOTNET_PROCESSOR_COUNT, value: "4" }
          # Only readiness depends on other nodes: restarting this one wouldn't bring a majority back.
          startupProbe:
            httpGet: { path: /consensus/health/live, port: http }
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet: { path: /consensus/health/live, port: http }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # Three failures take longer than an election, so that a new leader doesn't take all pods out of the service.
          readinessProbe:
            httpGet: { path: /consensus/health/ready, port: http }
            # The cluster's DNS may give peers the pod's old address for 30 s. An update must not stop the next pod before that.
            initialDelaySeconds: 30
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 3
          lifecycle:
            # SIGUSR1 drains the node. It answers calls during the pause, until all proxies have learned that the pod is leaving.
            preStop:
              exec:
                command: [/bin/sh, -c, kill -USR1 1 && sleep 5]
          # There is no limit for the processor, because a throttled leader misses its heartbeats.
          resources:
            requests: { cpu: 500m, memory: 1Gi }
            limits: { memory: 1Gi }
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - { name: tmp, emptyDir: {} }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
