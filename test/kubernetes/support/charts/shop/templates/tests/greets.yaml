apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}-greets
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  restartPolicy: Never
  containers:
    - name: greets
      image: none
      command: [sh, -c, 'test "$greeting" = {{ .Values.greeting | quote }} && echo "$greeting"']
      envFrom:
        - configMapRef: { name: {{ .Release.Name }} }
