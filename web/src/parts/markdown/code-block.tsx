import { Suspense } from "react";
import { soon } from "@/lib/soon.ts";
import css from "./code-block.module.css";
import { Scroller } from "./scroller.tsx";

const ColouredCode = soon(() => import("./code-tools.tsx").then((tools) => ({ default: tools.ColouredCode })));
const CodeTools = soon(() => import("./code-tools.tsx").then((tools) => ({ default: tools.CodeTools })));

/** A block of code. Its elements stay when colours and tools arrive, so it keeps its scroll position and is painted once. */
export function CodeBlock(props: { code: string; language: string }) {
    return (
        <div className={css.block}>
            <Scroller className={css.code}>
                <pre dir="ltr">
                    <code>
                        <Suspense fallback={props.code}>
                            <ColouredCode {...props} />
                        </Suspense>
                    </code>
                </pre>
            </Scroller>
            <Suspense>
                <CodeTools {...props} />
            </Suspense>
        </div>
    );
}
