/** A reason not to take over etcd's data, with the advice for the operator. */
export class TakeoverRefusal extends Error {
  override readonly name: string = "TakeoverRefusal";

  constructor(why: string, advice: string = SETTLE) {
    super(`${why}. ${advice}`);
  }
}

/** etcd repairs its log at a start, and a write moves its database past all earlier entries. */
const SETTLE =
  "If no majority of the members runs Sagong, start etcd again, write one key, stop etcd with " +
  "SIGTERM, and retry. A full etcd first needs a larger --quota-backend-bytes and `etcdctl alarm " +
  "disarm`. If a majority runs Sagong, set --initial-cluster-state=existing, list all members in " +
  "--initial-cluster, and then move this directory aside: the others fill the member again";
