/** The built-in signer of pod certificates. */
export const POD_IDENTITY_SIGNER = "sagong.dev/pod-identity";

/** A key of `userAnnotations`: the Services whose DNS names the certificate gets, separated by commas. */
export const CERTIFIED_SERVICES = "sagong.dev/services";
