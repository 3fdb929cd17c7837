{{- range $name, $node := .Values.chainlink.nodes }}
---
apiVersion: v1
kind: ConfigMap
metadata: { name: app-{{ $name }}-cm }
data:
  apicredentials: "admin@chain.link\nlong-password-of-a-node\n"
  rpc: {{ quote $.Values.rpc }}
  overrides: {{ quote (default "" $node.overridesToml) }}
---
apiVersion: v1
kind: Service
metadata: { name: app-{{ $name }} }
spec:
  selector: { instance: {{ $name }} }
  ports:
  {{- range $.Values.ports }}
    - { name: port-{{ . }}, port: {{ . }} }
  {{- end }}
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: app-{{ $name }}{{ if eq $name "node1" }}-bootstrap{{ end }} }
spec:
  strategy: { type: Recreate }
  selector: { matchLabels: { instance: {{ $name }} } }
  template:
    metadata: { labels: { app: app, instance: {{ $name }} } }
    spec:
      containers: [{ name: node, image: {{ quote $node.image }} }]
      volumes: [{ name: config, configMap: { name: app-{{ $name }}-cm } }]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: app-{{ $name }}-db }
spec:
  selector: { matchLabels: { instance: {{ $name }}-db } }
  template:
    metadata: { labels: { app: app-db, instance: {{ $name }}-db } }
    spec:
      containers: [{ name: db, image: {{ quote $.Values.db.image }} }]
      volumes: [{ name: config, configMap: { name: app-{{ $name }}-cm } }]
{{- end }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: { name: app }
spec:
  rules:
  {{- range .Values.ingress.hosts }}
    - host: {{ .host }}
      http: { paths: [{{ set (first .http.paths) "pathType" "Prefix" | toJson }}] }
  {{- end }}
