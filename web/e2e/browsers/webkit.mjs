/** Drives WebKitGTK with WebDriver, on a virtual display. */

import { spawn } from "node:child_process";
import { writeFile } from "node:fs/promises";
import { timedFetch } from "../deadline.mjs";
import { until } from "../node.mjs";
import { Page } from "./page.mjs";

/** The drivers' ports depend on the process, so that concurrent runs do not share them. */
const FIRST_PORT = 30_000 + (process.pid % 270) * 10;
/** WebDriver's codes for non-printing keys. */
const KEYS = {
    Backspace: "\ue003",
    Tab: "\ue004",
    Enter: "\ue007",
    Shift: "\ue008",
    Control: "\ue009",
    Alt: "\ue00a",
    Escape: "\ue00c",
    End: "\ue010",
    Home: "\ue011",
    ArrowLeft: "\ue012",
    ArrowUp: "\ue013",
    ArrowRight: "\ue014",
    ArrowDown: "\ue015",
    F6: "\ue036",
};

/** Each page gets its own display, because a window that another covers may get no animation frames. */
function openDisplay(screens) {
    const screen = spawn("Xvfb", ["-displayfd", "3", "-screen", "0", "1400x1000x24", "-nolisten", "tcp"], {
        stdio: ["ignore", "ignore", "ignore", "pipe"],
    });
    screens.push(screen);
    return new Promise((resolve, reject) => {
        screen.once("error", reject);
        screen.once("exit", () => reject(new Error("Xvfb exited before opening a display")));
        screen.stdio[3].once("data", (number) => resolve(`:${String(number).trim()}`));
    });
}

export async function launch() {
    const [drivers, screens] = [[], []];
    return {
        async close() {
            for (const child of [...drivers, ...screens]) child.kill();
        },
        /** Starts a driver for each page, since a driver supports only one session. */
        async open({ waitMs, phone }) {
            const display = await openDisplay(screens);
            const port = FIRST_PORT + drivers.length;
            const env = { ...process.env, DISPLAY: display, GDK_BACKEND: "x11", NO_AT_BRIDGE: "1" };
            drivers.push(spawn("WebKitWebDriver", [`--port=${port}`], { env, stdio: "ignore" }));
            const driver = `http://127.0.0.1:${port}`;
            await until(() => request("GET", `${driver}/status`).catch(() => null));
            const { sessionId } = await request("POST", `${driver}/session`, { capabilities: {} });
            const session = `${driver}/session/${sessionId}`;
            const size = phone ? { width: 390, height: 844 } : { width: 1280, height: 800 };
            await request("POST", `${session}/window/rect`, size);
            return new Page(tabOf(session), waitMs);
        },
    };
}

async function request(method, url, body) {
    const response = await timedFetch(url, { method, ...(body ? { body: JSON.stringify(body) } : {}) });
    const { value } = await response.json();
    if (!response.ok) throw new Error(`${method} ${new URL(url).pathname}: ${value.error}, ${value.message}`);
    return value;
}

function tabOf(session) {
    const command = (what, body = {}) => request("POST", `${session}/${what}`, body);
    const mouse = (...actions) =>
        command("actions", {
            actions: [{ type: "pointer", id: "mouse", parameters: { pointerType: "mouse" }, actions }],
        });
    const key = (type, name) =>
        command("actions", {
            actions: [{ type: "key", id: "keyboard", actions: [{ type, value: KEYS[name] ?? name }] }],
        });
    return {
        go: (url) => command("url", { url }),
        async run(expression) {
            const script = `const done = arguments[0];
                Promise.resolve().then(() => ${expression}).then((value) => done({ value }), (error) => done({ error: String(error) }));`;
            const { value, error } = await command("execute/async", { script, args: [] });
            if (error) throw new Error(error);
            return value;
        },
        point: (x, y) => mouse({ type: "pointerMove", duration: 0, x, y }),
        press: () => mouse({ type: "pointerDown", button: 0 }, { type: "pointerUp", button: 0 }),
        keyDown: (name) => key("keyDown", name),
        keyUp: (name) => key("keyUp", name),
        async screenshot(path) {
            await writeFile(path, Buffer.from(await request("GET", `${session}/screenshot`), "base64"));
        },
        close: () => request("DELETE", session),
    };
}
