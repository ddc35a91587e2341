/** Helm stores each release in a secret. These secrets are large and many, and pods do not use them. */

/** A field selector for all other secrets. */
export const WITHOUT_HELM_RECORDS = "type!=helm.sh/release.v1";
