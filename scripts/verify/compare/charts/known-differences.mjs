// @ts-check
/**
 * The known differences from kube-apiserver, as patterns for the mirror's lines.
 * Two more belong to certain builds of kube-apiserver.
 * @type {Readonly<Record<string, RegExp>>}
 */
export const KNOWN_DIFFERENCES = {
  "webhook without pods":
    /message: (.*): dial tcp .* unreachable", ours \1: no endpoints available/,
  "status of a new definition":
    /definitions\/\S+ \.body\.status\.(conditions: null|acceptedNames: \{"plural":"","kind":""\}), ours undefined/,
  "owner of a definition's status":
    /definitions\S* \S+f:status\.f:(acceptedNames|conditions)\.\.: undefined/,
  "deleted definition":
    /^DELETE \S+definitions\/\S+ \.body\.metadata\.(generation|deletionGracePeriodSeconds):/,
  "empty list": /\.body\.(rules|status\.currentMetrics): null, ours (\[\]|undefined)$/,
  "default storage class": /\.body\.spec\.storageClassName: undefined, ours "local"$/,
  "warning about network policies":
    /\.warnings: undefined, ours \["299 - ..networkpolicies[^"]*""\]$/,
  "warning about a field that is not applied":
    /\.warnings: undefined, ours \[.*(: not applied by Sagong: | are stored, but Sagong's gateway )/,
  "default of the storage version":
    /^(POST|PATCH) \S+ \.body\.spec\.defaultCompositeDeletePolicy: "Background", ours undefined/,
  "apply with a wrong type": /\.code: 500 failed to create typed patch object .*, ours 422 /s,
  "apply with unknown fields":
    /\.message: "failed to create typed .* not declared in schema", ours "failed to create typed .*: errors:/,
  "apply with null":
    /^PATCH .*(must be of type \w+: \\"null\\".*, ours .*Required value|"FieldValueTypeInvalid", ours "FieldValueRequired")/,
  "default of 1.37":
    /statefulsets\/\S+ \S+rollingUpdate\.(f:)?maxUnavailable: undefined, ours (1|\{\})$/,
  "1.34 names the type in errors of CEL rules":
    /\.message: (.*?Invalid value: )\\"(?:object|array|string|integer)\\": ([^,"]+).*, ours \1.*\2/,
  "OpenShift's build mounts another CA": /sources\.3: \{"configMap":\{"name":"openshift-service-ca/,
  "generation of 1.37": /autoscalers\/\S+ \.body\.metadata\.generation: undefined, ours 1$/,
  "apply of an empty field": /ingresses\/\S+ \S+,Apply,\S+\.time: "\*", ours undefined$/,
  "maximum beyond int32": /\.code: 422 .*Maximum boundary value must be of type integer/,
  "peers that this maximum kept out":
    /^PATCH \S+\/bgppeers\/\S+ (\.code: 201 undefined, ours 200|\S+(,Apply,\S+\.time|client-side-apply,Update,\S+,):)/,
  "unknown path": /\.body: "404 page not found\\n", ours \{"kind":"Status"/,
};
