import { Link } from "wouter";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import css from "./auth-layout.module.css";
import { AuthLayout } from "./auth-layout.tsx";

/** A page with a message and one link, by default to the home page. */
export function Notice({ title, lead, href = routes.home }: { title: string; lead: string; href?: string }) {
    return (
        <AuthLayout title={title} lead={lead}>
            <div className={css.form}>
                <Link href={href} className={css.button}>
                    {text("invite.home")}
                </Link>
            </div>
        </AuthLayout>
    );
}
