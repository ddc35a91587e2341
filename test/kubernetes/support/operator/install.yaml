# The manifest that an operator's author publishes. The test adds the paths of the program and its
# client, and the certificate.
apiVersion: v1
kind: Namespace
metadata:
  name: sites-system
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: websites.sites.example.com
spec:
  group: sites.example.com
  scope: Namespaced
  names:
    { kind: Website, plural: websites, singular: website, shortNames: [site], categories: [all] }
  conversion:
    strategy: Webhook
    webhook:
      conversionReviewVersions: [v1]
      clientConfig:
        service: { namespace: sites-system, name: operator, path: /convert }
        caBundle: ${CA_BUNDLE}
  versions:
    - name: v1alpha1
      served: true
      storage: false
      deprecated: true
      subresources: { status: {} }
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              required: [text]
              properties:
                text: { type: string, description: What the one page says. }
            status: { type: object, x-kubernetes-preserve-unknown-fields: true }
    - name: v1
      served: true
      storage: true
      subresources: { status: {} }
      additionalPrinterColumns:
        - { name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status' }
        - { name: Pages, type: integer, jsonPath: .status.pages }
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              required: [pages]
              properties:
                pages:
                  type: object
                  description: Texts by the names of their pages.
                  maxProperties: 100
                  additionalProperties: { type: string, maxLength: 10000 }
                  x-kubernetes-validations:
                    - { rule: "'index' in self", message: a site has a page called index }
                language: { type: string, default: en }
            status:
              type: object
              properties:
                pages: { type: integer }
                observedGeneration: { type: integer, format: int64 }
                conditions:
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items:
                    type: object
                    required: [type, status, reason, message, lastTransitionTime]
                    properties:
                      type: { type: string }
                      status: { type: string, enum: ["True", "False", Unknown] }
                      reason: { type: string }
                      message: { type: string }
                      lastTransitionTime: { type: string, format: date-time }
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: operator
  namespace: sites-system
---
# The minimum permissions that the operator needs in all namespaces.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: sites-operator
rules:
  - apiGroups: [sites.example.com]
    resources: [websites]
    verbs: [get, list, watch, patch]
  - apiGroups: [sites.example.com]
    resources: [websites/status, websites/finalizers]
    verbs: [patch, update]
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [list, watch, create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: sites-operator
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: sites-operator }
subjects: [{ kind: ServiceAccount, name: operator, namespace: sites-system }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: leader-election
  namespace: sites-system
rules:
  - { apiGroups: [coordination.k8s.io], resources: [leases], verbs: [create, get, update] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: leader-election
  namespace: sites-system
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: leader-election }
subjects: [{ kind: ServiceAccount, name: operator, namespace: sites-system }]
---
apiVersion: v1
kind: Secret
metadata:
  name: operator-tls
  namespace: sites-system
type: kubernetes.io/tls
data:
  tls.crt: ${CA_BUNDLE}
  tls.key: ${KEY}
---
apiVersion: v1
kind: Service
metadata:
  name: operator
  namespace: sites-system
spec:
  selector: { app: operator }
  ports: [{ port: 443, targetPort: webhooks }]
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: operator
  namespace: sites-system
spec:
  replicas: 2
  selector: { matchLabels: { app: operator } }
  template:
    metadata: { labels: { app: operator } }
    spec:
      serviceAccountName: operator
      terminationGracePeriodSeconds: 10
      containers:
        - name: operator
          image: example.com/sites-operator:1
          command: [node, "${PROGRAM}"]
          env:
            - { name: CLIENT_NODE, value: "${CLIENT_NODE}" }
            - { name: POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }
            - { name: POD_NAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
          ports: [{ containerPort: 9443, name: webhooks }]
          readinessProbe:
            { httpGet: { path: /readyz, port: webhooks, scheme: HTTPS }, periodSeconds: 1 }
          volumeMounts: [{ name: tls, mountPath: /etc/operator }]
      volumes:
        - { name: tls, secret: { secretName: operator-tls } }
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: websites
webhooks:
  - name: pages.sites.example.com
    admissionReviewVersions: [v1]
    sideEffects: None
    clientConfig:
      service: { namespace: sites-system, name: operator, path: /validate }
      caBundle: ${CA_BUNDLE}
    rules:
      # The rule names one version. Objects of other versions are converted to it, because
      # matchPolicy is Equivalent.
      - {
          apiGroups: [sites.example.com],
          apiVersions: [v1],
          resources: [websites],
          operations: [CREATE, UPDATE],
        }
