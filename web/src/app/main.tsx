import "./trusted-scripts.ts";
import "./stale-chunks.ts";
import "@fontsource-variable/figtree/wght.css";
import "@/styles/tokens.css";
import "@/styles/base.css";
import { createRoot } from "react-dom/client";
import { client } from "@/lib/client.ts";
import { prefetchStarted } from "@/lib/prefetched.ts";
import { session } from "@/lib/session.ts";
import { isReadable } from "@/lib/soon.ts";
import { chooseLanguage } from "@/lib/text/language.ts";
import { App } from "./app.tsx";

const page = document.getElementById("app");
if (!page) throw new Error("index.html lacks the element #app");

/** Requests the room's messages early, so that they are on their way before the room is drawn. */
const [, room] = /^\/rooms\/(\w+)$/.exec(location.pathname) ?? [];
if (room && !document.hidden && session.get() === "signed-in" && !client.timelines.get(room).loaded) {
    // The room repeats a failed request and shows the error.
    client.timelines.loadNewest(room).catch(() => {});
}
void Promise.all([chooseLanguage(), prefetchStarted()]).finally(() => createRoot(page).render(<App />));

const later = () => import("./after-first-paint.ts").catch(() => {});
void isReadable.then(() => setTimeout(later, 1_000));
