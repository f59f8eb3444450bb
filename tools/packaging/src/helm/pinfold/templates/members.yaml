{{- $name := include "pinfold.name" . -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: {{ $name }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
spec:
  serviceName: {{ $name }}-members
  replicas: {{ .Values.members }}
  podManagementPolicy: Parallel # a member is ready only when a majority runs
  selector:
    matchLabels:
      app: {{ $name }}
  template:
    metadata:
      labels:
        app: {{ $name }}
      {{- if .Values.prometheus.enabled }}
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "7000"
      {{- end }}
    spec:
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile:
          type: RuntimeDefault
      # Both rules are preferences, so the pods also start on a small cluster. The rule for nodes is not a second spread
      # constraint, because the scheduler would ignore both constraints on nodes that have no zone.
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app: {{ $name }}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app: {{ $name }}
      containers:
        - name: pinfold
          image: {{ .Values.image }}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          command: [sh, -c]
          args: # {{ $name }}-0 is member 1
            - echo $((${HOSTNAME##*-} + 1)) > /var/lib/pinfold/myid && exec pinfold server /etc/pinfold/zoo.cfg
          ports:
            - name: client
              containerPort: {{ include "pinfold.clientPort" . }}
            - name: peer
              containerPort: 2888
            {{- if .Values.prometheus.enabled }}
            - name: metrics
              containerPort: 7000
            {{- end }}
          readinessProbe:
            exec:
              command: [curl, --fail, --silent, "http://127.0.0.1:8080/readyz"]
            periodSeconds: 5
          livenessProbe:
            exec:
              command: [curl, --fail, --silent, "http://127.0.0.1:8080/livez"]
            initialDelaySeconds: 60
            failureThreshold: 6
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          env:
            - name: PINFOLD_JAVA_OPTS
              value: -XX:MaxRAMPercentage=60
            - name: CONFIG_CHECKSUM # restarts the members when their configuration changes
              value: {{ include "pinfold.config" . | sha256sum | quote }}
          volumeMounts:
            - name: data
              mountPath: /var/lib/pinfold
            - name: config
              mountPath: /etc/pinfold
            - name: secret
              mountPath: /etc/pinfold-members
            {{- if .Values.tlsSecret }}
            - name: tls
              mountPath: /etc/pinfold-tls
            {{- end }}
      volumes:
        - name: config
          configMap:
            name: {{ $name }}
        - name: secret
          secret:
            secretName: {{ .Values.peerSecret | default (printf "%s-members" $name) }}
            defaultMode: 0440
        {{- if .Values.tlsSecret }}
        - name: tls
          secret:
            secretName: {{ .Values.tlsSecret }}
            defaultMode: 0440
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
