# The rights that `sagong why` and `status` need in a whole cluster. See docs/develop/why.md.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: sagong-reader }
rules:
  - apiGroups: [""]
    resources:
      [
        componentstatuses,
        configmaps,
        endpoints,
        events,
        limitranges,
        namespaces,
        nodes,
        persistentvolumeclaims,
        persistentvolumes,
        pods,
        pods/log,
        replicationcontrollers,
        resourcequotas,
        serviceaccounts,
        services,
      ]
    verbs: [get, list]
  - apiGroups:
      [
        admissionregistration.k8s.io,
        apiextensions.k8s.io,
        apiregistration.k8s.io,
        apps,
        autoscaling,
        batch,
        coordination.k8s.io,
        discovery.k8s.io,
        gateway.networking.k8s.io,
        networking.k8s.io,
        node.k8s.io,
        policy,
        rbac.authorization.k8s.io,
        resource.k8s.io,
        scheduling.k8s.io,
        snapshot.storage.k8s.io,
        storage.k8s.io,
      ]
    resources: ["*"]
    verbs: [get, list]
