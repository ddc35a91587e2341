/** The commands without `-o json`, grouped by reason. A name also covers its subcommands. */
export const WITHOUT_JSON: Readonly<Record<string, string>> = {
  "It runs until it is stopped, and prints a log":
    "start, init, join, store, apiserver, controller-manager, scheduler, dns, ingress, proxy, node, registry, console, port-forward, dev up, deploy tunnel",
  "It passes on the output of a container":
    "logs, exec, dev logs, dev exec, dev run, deploy logs, deploy exec, deploy run",
  "It makes a change, and its exit code is the result":
    "stop, upgrade, uninstall, backup start-empty, cp, edit, delete, wait, token delete, rollout undo, rollout restart, rollout pause, rollout resume, dev stop, dev start, dev restart, dev down, deploy stop, deploy start, deploy restart, deploy scale, image pull, image push, image load, image save, image rm, image prune, image unpack, image build, image build-from-folder",
  "It makes a change, which `releases` or `backup list` reports":
    "rollback, backup now, backup restore, backup restore-volumes",
  "It is a test, and its exit code is the result": "backup rehearse",
  "It prints one value": "token create",
  "It answers a program in JSON-RPC": "mcp",
  "It writes a file in another language": "import, operator, types, completion, envtest",
};
