{{- $name := include "connect.name" . }}
{{- if and (or .Values.ingress.enabled (hasPrefix "https:" .Values.publicUrl)) (not .Values.trustedProxies) }}
{{- fail "With an Ingress or https, set trustedProxies to the proxy's networks. Otherwise all users share the limits of one address." }}
{{- end }}
{{- /* Kubernetes replaces a parallel pod also while another one is down. */}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- $ready := int (dig "status" "readyReplicas" 0 .) }}
{{- $isNew := ne (first .spec.template.spec.containers).image (printf "%s:%s" $.Values.image.repository $.Values.image.tag) }}
{{- if and $isNew (gt $ready 0) (lt $ready (int .spec.replicas)) (ne (toString $.Values.upgradeUnready) $.Values.image.tag) }}
{{- fail (printf "Only %d of %d pods are ready. Wait for all, or set upgradeUnready to the new tag." $ready (int .spec.replicas)) }}
{{- end }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "connect.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ $name }}-peers
  # The founder waits until every peer has answered, so no pod may wait for it.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "connect.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "connect.selector" . | nindent 8 }}
        {{- with .Values.podLabels }}{{ toYaml . | nindent 8 }}{{ end }}
      {{- with .Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      # A service named connect would set CONNECT_PORT.
      enableServiceLinks: false
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 120
      securityContext:
        runAsNonRoot: true
        seccompProfile: { type: RuntimeDefault }
        # Otherwise each start would open the node's keys to the group.
        fsGroupChangePolicy: OnRootMismatch
        {{- with .Values.podSecurityContext }}{{ toYaml . | nindent 8 }}{{ end }}
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.affinity }}
      affinity: {{- toYaml . | nindent 8 }}
      {{- end }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: {{ .Values.zones.whenUnsatisfiable }}
          labelSelector:
            matchLabels: {{- include "connect.selector" . | nindent 14 }}
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "connect.selector" . | nindent 14 }}
      containers:
        - name: connect
          image: {{ printf "%s:%s" .Values.image.repository .Values.image.tag | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: CONNECT_ADDRESS
              value: $(POD_NAME).{{ include "connect.domain" . }}
            - name: CONNECT_PEERS
              value: /etc/connect-peers/hosts
            - name: CONNECT_FOUNDER
              value: {{ $name }}-0.{{ include "connect.domain" . }}
            - name: CONNECT_SECRET_FILE
              value: /etc/connect-join/secret
            - name: CONNECT_PUBLIC_URL
              value: {{ .Values.publicUrl | quote }}
            {{- with .Values.trustedProxies }}
            - name: CONNECT_TRUSTED_PROXIES
              value: {{ join "," . | quote }}
            {{- end }}
            {{- with .Values.zones.podLabel }}
            - name: CONNECT_ZONE
              valueFrom: { fieldRef: { fieldPath: {{ printf "metadata.labels['%s']" . | quote }} } }
            {{- end }}
            {{- with .Values.env }}{{ toYaml . | nindent 12 }}{{ end }}
          {{- with .Values.backup.existingSecret }}
          envFrom:
            - secretRef: { name: {{ quote . }} }
          {{- end }}
          ports:
            - { name: http, containerPort: 8080 }
            - { name: daemon, containerPort: 7081 }
            - { name: board, containerPort: 8081 }
          # A node is live also while it waits for its peers or copies data, so no probe ends these.
          startupProbe:
            exec: { command: [connect, health, --live] }
            periodSeconds: 5
            timeoutSeconds: 10
            failureThreshold: 60
          livenessProbe:
            exec: { command: [connect, health, --live] }
            periodSeconds: 30
            timeoutSeconds: 20
            failureThreshold: 4
          readinessProbe:
            exec: { command: [connect, health] }
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 2
          lifecycle:
            # The Service sends requests to a pod for a moment after its deletion, and in an upgrade the other nodes must first use
            # the pod that was replaced before. With parallel pods, Kubernetes does not wait for minReadySeconds.
            preStop:
              exec: { command: [sleep, "15"] }
          resources: {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: join, mountPath: /etc/connect-join, readOnly: true }
            - { name: peers, mountPath: /etc/connect-peers, readOnly: true }
            {{- if .Values.backup.existingClaim }}
            - { name: backups, mountPath: /backups }
            {{- end }}
      volumes:
        {{- with .Values.backup.existingClaim }}
        - name: backups
          persistentVolumeClaim: { claimName: {{ quote . }} }
        {{- end }}
        - name: peers
          configMap: { name: {{ $name }}-peers }
        - name: join
          secret:
            secretName: {{ .Values.existingSecret | default (printf "%s-join" $name) | quote }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: { storage: {{ .Values.storage.size | quote }} }
