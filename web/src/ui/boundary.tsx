import { Component, type ReactNode, Suspense } from "react";
import { text } from "@/lib/text/core.ts";
import { Button } from "./button.tsx";
import { Empty, Loading } from "./states.tsx";

interface BoundaryProps {
    children: ReactNode;
    /** Shown while the part loads and if it fails. For optional parts of the page. */
    instead?: ReactNode;
    onFail?: () => void;
}

/** A loading and error boundary: if this part of the page fails, the others stay usable. */
export class Boundary extends Component<BoundaryProps, { failure: unknown }> {
    override state = { failure: null };

    static getDerivedStateFromError(failure: unknown): { failure: unknown } {
        return { failure };
    }

    override componentDidCatch(failure: unknown): void {
        if (!isMissing(failure)) console.error(failure);
        this.props.onFail?.();
    }

    override render(): ReactNode {
        const { children, instead } = this.props;
        const { failure } = this.state;
        if (!failure) return <Suspense fallback={instead === undefined ? <Loading /> : instead}>{children}</Suspense>;
        if (instead !== undefined) return instead;
        return (
            <Empty title={text(isMissing(failure) ? "shell.missing" : "shell.failed")}>
                <Button onClick={() => location.reload()}>{text("shell.reload")}</Button>
                <a href="/">{text("shell.goHome")}</a>
            </Empty>
        );
    }
}

/** Whether a script or style failed to load. Each browser words that error differently. */
const isMissing = (failure: unknown): boolean => /import|module script|preload/i.test(String(failure));
