/** `claims` is a list of `NAMESPACE/CLAIM`. */
export function missingFilesAdvice(claims: string): string {
  return `The pods of these claims wait for their files: ${claims}. Restore them with sagong backup restore-volumes -n NAMESPACE, or give them up with sagong backup start-empty CLAIM -n NAMESPACE.`;
}
