{{- /* As in the real chart, no value sets this image. */ -}}
{{- $proxy := "gcr.io/kubebuilder/kube-rbac-proxy:v0.15.0" -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: teranode-operator
  labels: {app.kubernetes.io/part-of: teranode-operator}
spec:
  replicas: {{ .Values.deployment.replicaCount }}
  selector: {matchLabels: {app.kubernetes.io/part-of: teranode-operator}}
  template:
    metadata: {labels: {app.kubernetes.io/part-of: teranode-operator}}
    spec:
      serviceAccountName: teranode-operator-service-runner
      {{- if and (hasPrefix "gcr.io/" $proxy) (not .Values.proxyIsCached) }}
      nodeName: still  # where cluster.mjs reports that the image cannot be pulled
      {{- end }}
      containers:
      - name: kube-rbac-proxy
        image: {{ $proxy }}
      - name: operator
        image: "{{ .Values.deployment.image.repository }}:{{ .Values.deployment.image.tag | default .Chart.AppVersion }}"
        imagePullPolicy: {{ .Values.deployment.image.pullPolicy }}
        env:
        - {name: WATCH_NAMESPACE, value: {{ .Values.deployment.env.watch_namespace | quote }}}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: teranode-operator-service-runner}
{{- range splitList "," .Values.deployment.env.watch_namespace }}
{{- if . }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: teranode-operator, namespace: {{ . }}}
rules:
- {apiGroups: ["*"], resources: ["*"], verbs: ["*"]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: teranode-operator, namespace: {{ . }}}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: teranode-operator}
subjects:
- {kind: ServiceAccount, name: teranode-operator-service-runner, namespace: {{ $.Release.Namespace }}}
{{- end }}
{{- end }}
