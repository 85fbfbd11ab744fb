// The answers to whether an outside decision followed the group.
import type { FollowedJson } from "../gen/tavolo/event/v1/decision_pb";
import type { Key } from "../words";

export const followings: [FollowedJson, Key][] = [
  ["FOLLOWED_YES", "web/spot-yes"],
  ["FOLLOWED_IN_PART", "web/spot-in-part"],
  ["FOLLOWED_NO", "web/spot-no"],
  ["FOLLOWED_UNSPECIFIED", "web/elsewhere-unknown"],
];
