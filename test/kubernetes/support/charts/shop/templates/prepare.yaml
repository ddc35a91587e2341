apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}-prepare
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  restartPolicy: Never
  containers:
    - name: prepare
      image: none
      command: [sh, -c, "echo prepared revision {{ .Release.Revision }}"]
