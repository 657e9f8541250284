import { createRoot } from "react-dom/client";
import { afterEach, expect, test } from "vitest";
import { client } from "@/lib/client.ts";
import { useMessageDraft } from "./use-message-draft.ts";

const root = createRoot(document.body);
afterEach(() => root.render(null));

const Shown = ({ room }: { room: string }) => <p>{useMessageDraft(room).text}</p>;

test("shows a draft that is restored during the first render", async () => {
    root.render(<Shown room="r" />);
    await Promise.resolve();
    client.drafts.set("r", "Where is");
    await expect.poll(() => document.body.textContent).toBe("Where is");
    client.drafts.set("r", "Where is the saw?");
    await expect.poll(() => document.body.textContent).toBe("Where is the saw?");
});
