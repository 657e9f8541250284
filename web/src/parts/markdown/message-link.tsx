import type { ReactNode } from "react";
import { Link } from "wouter";
import css from "./markdown.module.css";

interface MessageLinkProps {
    /** `http:`, `https:` or `mailto:`; the parser makes no others. */
    href: string;
    words: string;
    children: ReactNode;
}

/** A link that shows its target in a tooltip, and also inline if its label looks like a different URL. */
export function MessageLink({ href, words, children }: MessageLinkProps) {
    const own = `${location.origin}/`;
    const path = href.slice(own.length - 1);
    // A path that begins with two slashes names another site.
    if (href.startsWith(own) && !/^.[/\\]/.test(path)) return <Link href={path}>{children}</Link>;
    return (
        <>
            <a
                href={href}
                target="_blank"
                rel="noopener noreferrer nofollow ugc"
                data-tip={words === href ? undefined : href}
            >
                {children}
            </a>
            {isMisleading(href, words) && <small className={css.host}> ({hostOf(href)})</small>}
        </>
    );
}

function isMisleading(href: string, words: string): boolean {
    const shown = /(?:[\p{L}\p{N}-]+\.)+\p{L}{2,}/u.exec(words)?.[0].toLowerCase();
    return shown !== undefined && shown !== hostOf(href) && `www.${shown}` !== hostOf(href);
}

function hostOf(href: string): string {
    try {
        const { hostname, pathname, protocol } = new URL(href);
        return protocol === "mailto:" ? (pathname.split("@")[1] ?? pathname) : hostname;
    } catch {
        return href;
    }
}
