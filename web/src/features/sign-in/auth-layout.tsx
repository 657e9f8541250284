import { lazy, type ReactNode, Suspense, useEffect, useRef } from "react";
import css from "./auth-layout.module.css";

const HarbourIllustration = lazy(() => import("./harbour-illustration.tsx"));

interface AuthLayoutProps {
    title: string;
    lead?: ReactNode;
    /** A word or two above the title. */
    eyebrow?: ReactNode;
    picture?: ReactNode;
    children?: ReactNode;
}

/** The layout of the sign-in pages: the form on one side, the harbour picture on the other. */
export function AuthLayout({ title, lead, eyebrow, picture, children }: AuthLayoutProps) {
    const side = useRef<HTMLElement>(null);
    // Focus the field only with a physical keyboard: an on-screen one would cover half the page.
    useEffect(() => {
        if (document.activeElement !== document.body) return;
        const hasKeyboard = matchMedia("(pointer: fine)").matches;
        const field = hasKeyboard ? side.current?.querySelector<HTMLElement>("input:not([hidden])") : null;
        (field ?? side.current?.querySelector("h1"))?.focus();
    }, []);
    useEffect(() => {
        document.title = `${title} · Hubbub`;
    }, [title]);
    return (
        <div className={css.gate}>
            <main ref={side} className={css.side}>
                <p className={css.brand}>
                    <img src="/icon.svg" alt="" width={32} height={32} />
                    Hubbub
                </p>
                <div className={css.inner}>
                    {picture && <div className={css.picture}>{picture}</div>}
                    {eyebrow && <p className={css.eyebrow}>{eyebrow}</p>}
                    <h1 tabIndex={-1}>{title}</h1>
                    {lead && <p className={css.lead}>{lead}</p>}
                    {children}
                </div>
                <p className={css.host}>{location.host}</p>
            </main>
            <div className={css.art} aria-hidden="true">
                <Suspense fallback={null}>
                    <HarbourIllustration />
                </Suspense>
            </div>
        </div>
    );
}
