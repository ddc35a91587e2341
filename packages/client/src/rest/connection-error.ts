/** The connection to the server failed. The request may or may not have taken effect. */
export class ConnectionError extends Error {
  override readonly name: string = "ConnectionError";
}

/** The program of a kubeconfig's `exec` gave no credential, so no request was sent. */
export class SignInError extends ConnectionError {}
