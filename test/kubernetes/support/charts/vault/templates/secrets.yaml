{{- $old := lookup "v1" "Secret" .Release.Namespace "login" }}
apiVersion: v1
kind: Secret
metadata:
  name: login
data:
  password: {{ dig "data" "password" (randAlphaNum 16 | b64enc) $old }}
{{- if not (lookup "v1" "Secret" .Release.Namespace "once") }}
---
apiVersion: v1
kind: Secret
metadata:
  name: once
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
stringData:
  key: {{ randAlphaNum 16 | quote }}
{{- end }}
