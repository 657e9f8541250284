/**
 * Finds visible elements by role, name and text, as Playwright does. Runs in the page, so it must be self-contained.
 *
 * Each step searches within the previous step's matches, by `css`, `role` with a `name`, `label` or `text`. The steps
 * `has` and `at` filter the matches.
 */
export function find(steps) {
    const ROLES = {
        article: "article",
        button: "button, summary",
        complementary: "aside",
        dialog: "dialog",
        heading: "h1, h2, h3, h4, h5, h6",
        link: "a[href]",
        main: "main",
        textbox: "textarea, input:not([type]), input[type=text]",
    };
    const normalise = (content) => content.replace(/\s+/g, " ").trim();
    const matches = (content, pattern, exact) => {
        if (pattern === undefined) return true;
        if (pattern instanceof RegExp) return pattern.test(normalise(content));
        return exact
            ? normalise(content) === pattern
            : normalise(content).toLowerCase().includes(normalise(pattern).toLowerCase());
    };
    const isVisible = (element) =>
        element.checkVisibility({ visibilityProperty: true }) && !element.closest("[aria-hidden=true], [inert]");
    /** An element's text as a screen reader announces it. */
    const accessibleText = (node) => {
        if (node.nodeType === Node.TEXT_NODE) return node.data;
        if (node.nodeType !== Node.ELEMENT_NODE || !isVisible(node)) return "";
        const own = node.getAttribute("aria-label") ?? node.getAttribute("alt");
        const content = own ?? [...node.childNodes].map(accessibleText).join("");
        return getComputedStyle(node).display === "inline" ? content : ` ${content} `;
    };
    const nameOf = (element) => {
        const by = element.getAttribute("aria-labelledby")?.split(/\s+/) ?? [];
        const labels = by.length ? by.map((id) => document.getElementById(id)) : [...(element.labels ?? [])];
        if (labels.length) return labels.map((label) => (label ? accessibleText(label) : "")).join(" ");
        return normalise(accessibleText(element)) || element.placeholder || element.title || "";
    };
    const within = (roots, css) => [...new Set(roots.flatMap((root) => [...root.querySelectorAll(css)]))];
    const finders = {
        css: (roots, { css }) => within(roots, css),
        role: (roots, { role, name, exact }) =>
            within(roots, `[role=${role}], ${ROLES[role] ?? "nothing"}`)
                .filter((element) => (element.getAttribute("role") ?? role) === role)
                .filter((element) => matches(name === undefined ? "" : nameOf(element), name, exact)),
        label: (roots, { label, exact }) =>
            within(roots, "input, textarea, select, [aria-label]").filter((it) => matches(nameOf(it), label, exact)),
        text: (roots, { text, exact }) => {
            const found = within(roots, "*").filter((element) => matches(element.textContent, text, exact));
            return found.filter((element) => !found.some((other) => other !== element && element.contains(other)));
        },
        has: (found, { has }) => found.filter((element) => matches(element.textContent, has)),
        at: (found, { at }) => found.slice(at, at + 1 || undefined),
    };
    let found = [document];
    for (const step of steps) found = finders[Object.keys(step)[0]](found, step).filter(isVisible);
    return found;
}
