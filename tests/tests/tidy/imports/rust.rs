//! Reads the imports between the files of a crate from their text.
//!
//! A `use` counts, and so does a path in the code. A re-exported name counts as an import from the file that defines it, and
//! for the re-exporting file only if that uses the name.

use std::collections::{BTreeMap, BTreeSet};

use super::Graph;
use crate::repository::Repository;

/// The segments of a path. The path of the crate's root is empty.
type Path = Vec<String>;
type Modules = BTreeMap<Path, Source>;

/// The longest chain of re-exports that is followed.
const REEXPORTS_MAX: usize = 8;

#[derive(Debug, Default)]
struct Source {
    file: String,
    /// The paths that it depends on, as they are written.
    uses: Vec<Path>,
    /// The paths that its `use` statements bring into scope, by name.
    in_scope: BTreeMap<String, Path>,
}

/// The imports between the files below `root`, such as `node/src`.
pub(crate) fn graph(repository: &Repository, root: &str) -> Graph {
    let sources = repository.ending(&[".rs"]).filter(|file| !is_test(file)).filter_map(|file| {
        let module = file.strip_prefix(root)?.strip_prefix('/')?.strip_suffix(".rs")?;
        let module = if matches!(module, "lib" | "main") { Path::new() } else { segments(module, "/") };
        Some((module, source(file, &repository.text(file)?)))
    });
    imports(&sources.collect())
}

fn is_test(file: &str) -> bool {
    let below_src = file.rsplit_once("/src/").map_or(file, |(_, below)| below);
    below_src.split(['/', '_', '.']).any(|word| matches!(word, "tests" | "testing" | "samples"))
}

fn segments(path: &str, separator: &str) -> Path {
    path.split(separator).map(str::to_owned).collect()
}

fn imports(modules: &Modules) -> Graph {
    let of = |(module, source): (&Path, &Source)| {
        let defining = source.uses.iter().filter_map(|path| defined_in(modules, absolute(modules, module, path)?));
        (
            source.file.clone(),
            defining.map(|other| other.file.clone()).filter(|file| *file != source.file).collect(),
        )
    };
    modules.iter().map(of).collect()
}

/// The path from the crate's root; `None` for a path into another crate.
fn absolute(modules: &Modules, module: &[String], path: &[String]) -> Option<Path> {
    let ups = path.iter().take_while(|segment| *segment == "super").count();
    let from = |base: &[String], skipped: usize| Some([base, &path[skipped..]].concat());
    match path.first()?.as_str() {
        "crate" => from(&[], 1),
        "self" => from(module, 1),
        "super" => from(&module[..module.len().checked_sub(ups)?], ups),
        child => modules.contains_key(&[module, &[child.to_owned()]].concat()).then(|| from(module, 0))?,
    }
}

/// The file that defines what a path from the root names.
fn defined_in(modules: &Modules, mut path: Path) -> Option<&Source> {
    for _ in 0..REEXPORTS_MAX {
        let depth = (0..=path.len()).rev().find(|depth| modules.contains_key(&path[..*depth]))?;
        let source = &modules[&path[..depth]];
        let Some(imported) = path.get(depth).and_then(|name| source.in_scope.get(name)) else {
            return Some(source);
        };
        match absolute(modules, &path[..depth], imported) {
            Some(origin) if origin != path[..=depth] => path = [&origin, &path[depth + 1..]].concat(),
            // A function with the name of a module, or an import from another crate.
            _ => return Some(source),
        }
    }
    None
}

fn source(file: &str, text: &str) -> Source {
    let without_tests = text.lines().take_while(|line| !line.ends_with("mod tests {"));
    let (mut statement, mut statements, mut code) = (String::new(), Vec::new(), Vec::new());
    for line in without_tests.map(str::trim).filter(|line| !line.starts_with("//")) {
        if statement.is_empty() && !is_statement(line, "use") {
            code.extend((!is_statement(line, "mod")).then_some(line));
            continue;
        }
        statement.push_str(line);
        if statement.ends_with(';') {
            statements.push(std::mem::take(&mut statement));
        }
    }
    let words = code.iter().flat_map(|line| line.split(|c: char| !c.is_ascii_alphanumeric() && !"_:".contains(c)));
    let in_code: BTreeSet<Path> = words.map(|word| segments(word.trim_matches(':'), "::")).collect();
    let mut source = Source { file: file.to_owned(), ..Source::default() };
    for statement in &statements {
        let (visibility, tree) = statement.trim_end_matches(';').split_once("use ").unwrap_or_default();
        for (path, name) in flatten(tree).iter().map(|import| path_and_name(import)) {
            if visibility.is_empty() || in_code.iter().any(|used| used[0] == name) {
                source.uses.push(path.clone());
            }
            source.in_scope.insert(name, path);
        }
    }
    for path in in_code.iter().filter(|path| path.len() > 1) {
        let start = source.in_scope.get(&path[0]).map_or(&path[..1], Vec::as_slice);
        source.uses.push([start, &path[1..]].concat());
    }
    source
}

fn is_statement(line: &str, keyword: &str) -> bool {
    line.split(' ').nth(usize::from(line.starts_with("pub"))) == Some(keyword)
}

/// The path of `a::b as c`, and the name that it gets.
fn path_and_name(import: &str) -> (Path, String) {
    let (path, alias) = import.split_once(" as ").map_or((import, None), |(path, alias)| (path, Some(alias)));
    let path = segments(path.trim_end_matches("::self"), "::");
    let name = alias.map_or_else(|| path[path.len() - 1].clone(), str::to_owned);
    (path, name)
}

/// `a::{b, c::{d, e}}` as `a::b`, `a::c::d` and `a::c::e`.
fn flatten(tree: &str) -> Vec<String> {
    let Some((stem, branches)) = tree.split_once('{') else { return vec![tree.trim().to_owned()] };
    let branches = branches.trim_end().strip_suffix('}').unwrap_or(branches);
    let mut depth = 0_i32;
    let parts = branches.split(|c: char| {
        depth += i32::from(c == '{') - i32::from(c == '}');
        c == ',' && depth == 0
    });
    let below = parts.filter(|part| !part.trim().is_empty()).flat_map(flatten);
    below.map(|path| format!("{}{path}", stem.trim())).collect()
}

#[test]
fn imports_are_found_in_statements_in_code_and_through_re_exports() {
    let files = [
        ("above", "use crate::{\n    room::{self, Room},\n};\nfn f() { room::Actor::new(); }"),
        ("room", "mod actor;\nmod rules;\npub use actor::Actor;\nstruct Room;\nfn f() { rules::check(); }"),
        ("room/actor", "use super::Room;\nfn f(_: crate::below::Below) {}"),
        ("room/rules", "use std::fmt;"),
        ("below", "// use crate::room::Room;\nstruct Below;\nmod tests {\n    use crate::room::Room;"),
    ];
    let graph = imports(&files.into_iter().map(|(file, text)| (segments(file, "/"), source(file, text))).collect());
    let of = |file: &str| Vec::from_iter(graph[file].iter().map(String::as_str));
    assert_eq!(of("above"), ["room", "room/actor"]);
    assert_eq!(of("room"), ["room/rules"]);
    assert_eq!(of("room/actor"), ["below", "room"]);
    assert!(of("below").is_empty() && of("room/rules").is_empty());
}
