/** Names the store in the progress lines of a start. */
import { formatCount } from "@sagong/base";

/** Title of the step that starts one machine's member. The other members are not known yet. */
export const OWN_MEMBER_TITLE = "Store member of this machine";

export function storeTitle(members: number): string {
  return `Store (${formatCount(members, "member")})`;
}
