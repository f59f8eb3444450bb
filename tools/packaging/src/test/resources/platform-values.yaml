imagePullPolicy: Never
imagePullSecrets:
  - name: registry
nodeSelector:
  pool: stateful
tolerations:
  - {key: dedicated, operator: Equal, value: stateful, effect: NoExecute, tolerationSeconds: 3600000}
affinity:
  nodeAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      nodeSelectorTerms:
        - matchExpressions:
            - {key: kubernetes.io/arch, operator: In, values: [amd64]}
priorityClassName: critical
serviceAccount:
  create: true
  annotations: {role: coordination}
podLabels: {team: pods}
podAnnotations: {note: pods, prometheus.io/scrape: "false"}
service:
  labels: {team: pinfold}
  annotations: {note: pinfold}
  headless:
    labels: {team: pinfold-members}
    annotations: {note: pinfold-members}
resources: # Kubernetes rewrites these quantities
  requests: {cpu: 0.5, memory: 1.5Gi}
  limits: {cpu: 2, memory: 2048Mi}
extraEnv:
  - {name: TZ, value: UTC}
  - {name: PINFOLD_JAVA_OPTS, value: -Xss512k}
  - {name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
  - {name: EMPTY, value: ""}
extraSecretMounts:
  - {name: logins, secretName: pinfold-logins, mountPath: /etc/pinfold-logins}
extraConfig: |
  # Neither server.4=a:1:2 nor sslQuorum=true is set here.
  maxClientCnxns=500
  pinfold.console=read
