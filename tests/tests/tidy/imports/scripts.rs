//! Reads the imports between TypeScript and JavaScript files from their text.
//!
//! Every form counts: static imports, those of types, re-exports and `import()`.

use super::Graph;
use crate::repository::Repository;

const SCRIPTS: [&str; 4] = [".ts", ".tsx", ".js", ".mjs"];

/// The imports between all scripts of the repository.
pub(super) fn graph(repository: &Repository) -> Graph {
    let of = |file: &str| {
        let text = repository.text(file).unwrap_or_default();
        (file.to_owned(), specifiers(&text).filter_map(|specifier| resolve(file, specifier)).collect())
    };
    repository.ending(&SCRIPTS).map(of).collect()
}

/// The strings that follow `from`, `import` and `import(`.
fn specifiers(text: &str) -> impl Iterator<Item = &str> {
    let is_comment = |line: &&str| ["//", "/*", "*"].iter().any(|start| line.trim_start().starts_with(start));
    text.lines().filter(move |line| !is_comment(line)).flat_map(|line| {
        let starts = ["from \"", "import \"", "import(\""].into_iter();
        starts.flat_map(move |start| line.split(start).skip(1)).filter_map(|rest| rest.split('"').next())
    })
}

/// The file that `specifier` names in `file`; `None` for a package.
fn resolve(file: &str, specifier: &str) -> Option<String> {
    if specifier == "@hubbub/sdk" {
        return Some("web/packages/sdk/src/index.ts".to_owned());
    }
    if let Some(below) = specifier.strip_prefix("@/") {
        return Some(format!("web/src/{below}"));
    }
    if !specifier.starts_with('.') {
        return None;
    }
    let mut path: Vec<&str> = file.split('/').collect();
    path.pop();
    for segment in specifier.split('/').filter(|segment| *segment != ".") {
        if segment == ".." {
            path.pop()?;
        } else {
            path.push(segment);
        }
    }
    Some(path.join("/"))
}

#[test]
fn every_form_of_import_is_found_and_resolved() {
    let text = r#"import type { A } from "./a.ts";
        // import "./commented.ts";
        import "../b.ts";
        export { c } from "@/lib/c.ts";
        import { h } from "preact";
        const later = () => import("./d/e.tsx");"#;
    let found: Vec<_> = specifiers(text).filter_map(|specifier| resolve("web/src/app/x.ts", specifier)).collect();
    assert_eq!(found, ["web/src/app/a.ts", "web/src/b.ts", "web/src/lib/c.ts", "web/src/app/d/e.tsx"]);
}
