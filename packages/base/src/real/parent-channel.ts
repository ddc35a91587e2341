/** The IPC channel to the parent process. Node's `process` has these methods. */
export interface ParentChannel {
  readonly connected: boolean;
  on(event: "message", listener: (message: unknown, socket: unknown) => void): unknown;
  send(message: unknown, socket: undefined, options: object, onSent: () => void): boolean;
  disconnect(): void;
}
