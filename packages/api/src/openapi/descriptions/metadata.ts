/** Texts of `kubectl explain` for the metadata of all objects. */
import type { TypeSentences } from "./sentences.ts";

export const METADATA: TypeSentences = {
  "meta.v1.ObjectMeta": {
    "": "Metadata that objects of all kinds have.",
    annotations: "Notes for tools and people. They cannot be used to select objects.",
    creationTimestamp:
      "CreationTimestamp is a timestamp of when the server first stored the object. Set by the server.",
    deletionTimestamp:
      "Latest time at which the object will be deleted. Set by the server on deletion.",
    finalizers: "Cleanup tasks before deletion. The object is not deleted until the list is empty.",
    generateName: "Prefix for a name that the server generates. Used if name is not set.",
    generation: "Number that increases with each change of the desired state. Set by the server.",
    labels: "Keys and values with which objects are selected.",
    name: "Name of the object, unique for its kind in the namespace. Cannot be changed.",
    namespace: "Namespace of the object. Not set for kinds without namespaces. Cannot be changed.",
    ownerReferences:
      "Objects that own this object. It is deleted when none of them exists any more.",
    resourceVersion:
      "Version of the object, which changes with each write. An update with an old version is refused.",
    uid: "Unique ID. An object that is deleted and created again gets a new one. Set by the server.",
  },
  "meta.v1.ListMeta": {
    "": "Standard list metadata: the version of the list, and how to get its next part.",
    continue: "Token that returns the next part of the list. Empty: this is the last part.",
    remainingItemCount: "Number of objects that follow in later parts.",
    resourceVersion: "Version of the list. A watch can begin there.",
  },
  "meta.v1.LabelSelector": {
    "": "Selects objects by their labels. All conditions must be true. An empty selector selects all objects.",
    matchExpressions: "Conditions for single labels, with In, NotIn, Exists or DoesNotExist.",
    matchLabels: "Labels with the values that an object must have.",
  },
};
