/** Returns the command after which a volume's files outlast its claim. */
export function retainCommand(volumeName: string): string {
  return `kubectl patch persistentvolume/${volumeName} -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'`;
}
