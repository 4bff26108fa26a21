consensus:
  observability:
    tracing:
      enabled: true
      service_name: key-value
      sample_rate: 1
    logging:
      enable_structured: true
