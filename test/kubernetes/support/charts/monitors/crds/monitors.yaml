# A definition like those of real operators: ports are numbers or names, and pod templates have no
# schema.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.16.5
  name: monitors.watch.example.com
spec:
  group: watch.example.com
  names:
    categories: [watchers]
    kind: Monitor
    listKind: MonitorList
    plural: monitors
    shortNames: [mon]
    singular: monitor
  scope: Namespaced
  versions:
    - name: v1
      served: true
      storage: true
      additionalPrinterColumns:
        - {jsonPath: .spec.version, name: Version, type: string}
        - {jsonPath: .spec.replicas, name: Desired, type: integer}
        - {jsonPath: .status.availableReplicas, name: Ready, type: integer}
        - {jsonPath: '.status.conditions[?(@.type == ''Available'')].status', name: Available, type: string}
        - {jsonPath: .metadata.creationTimestamp, name: Age, type: date}
        - {jsonPath: .spec.paused, name: Paused, priority: 1, type: boolean}
      selectableFields:
        - jsonPath: .spec.version
      subresources:
        scale:
          labelSelectorPath: .status.selector
          specReplicasPath: .spec.replicas
          statusReplicasPath: .status.availableReplicas
        status: {}
      schema:
        openAPIV3Schema:
          description: Watches services, and tells when they are down.
          type: object
          required: [spec]
          properties:
            apiVersion:
              description: The version of the schema.
              type: string
            kind:
              description: The kind of the object.
              type: string
            metadata:
              type: object
            spec:
              description: What is watched, and by how many.
              type: object
              properties:
                version:
                  description: Which version of the monitor runs.
                  type: string
                paused:
                  type: boolean
                replicas:
                  type: integer
                  format: int32
                  default: 1
                retention:
                  type: string
                  pattern: ^(0|(([0-9]+)h)?(([0-9]+)m)?(([0-9]+)s)?)$
                endpoints:
                  description: Where it asks.
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [port]
                  items:
                    type: object
                    required: [port]
                    properties:
                      port:
                        type: string
                      targetPort:
                        anyOf:
                          - type: integer
                          - type: string
                        x-kubernetes-int-or-string: true
                      interval:
                        type: string
                        default: 30s
                resources:
                  type: object
                  properties:
                    limits:
                      type: object
                      additionalProperties:
                        anyOf:
                          - type: integer
                          - type: string
                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                        x-kubernetes-int-or-string: true
                podTemplate:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                storage:
                  type: object
                  properties:
                    claim:
                      type: object
                      x-kubernetes-embedded-resource: true
                      x-kubernetes-preserve-unknown-fields: true
            status:
              type: object
              properties:
                availableReplicas:
                  type: integer
                  format: int32
                selector:
                  type: string
                conditions:
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items:
                    type: object
                    required: [status, type]
                    properties:
                      type: {type: string, minLength: 1}
                      status: {type: string}
                      lastTransitionTime: {type: string, format: date-time}
