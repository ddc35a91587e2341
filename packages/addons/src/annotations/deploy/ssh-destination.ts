/** A Node annotation: the server as `sagong deploy` named it for ssh, such as `root@example.com`. */
export const SSH_DESTINATION = "sagong.dev/ssh-destination";
