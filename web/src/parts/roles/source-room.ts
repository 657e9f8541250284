import type { RoomId } from "@hubbub/sdk";
import { createContext } from "react";

/** The room in which a text was written, where that is not the open room. */
export const SourceRoom = createContext<RoomId | null>(null);
