import type { CommunityId, UserId } from "@hubbub/sdk";
import { useContext } from "react";
import { communityAt, SourceRoom, useValue } from "@/lib/client.ts";
import { createStore } from "@/lib/store.ts";

/** The CSS colours of names. `useAuthorColours` fills it after the first paint. */
export const nameColours = createStore<Readonly<Record<`${CommunityId} ${UserId}`, string>>>({});

/** The colour of a name in the `SourceRoom`, or else in the open room, if the person's roles are known. */
export const useNameColour = (id: UserId): string | undefined =>
    useValue(nameColours)[`${communityAt(useContext(SourceRoom))} ${id}`];
