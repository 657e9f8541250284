//! The macro that turns a declaration of keys into structs, and into the list of all keys.

macro_rules! keys {
    ($($(#[doc = $page:literal])+ $table:ident: $Table:ident {
        $($(#[doc = $doc:literal])+ $key:ident: $Type:ty = $default:expr, $rule:expr $(, $number:ident in $unit:literal)?;)+
    })+) => {
        /// Everything that can be set.
        #[derive(Debug, Clone, PartialEq, Eq, Default)]
        pub struct NodeConfig {
            $($(#[doc = $page])+ pub $table: $Table,)+
            /// Sign-in providers, by name.
            pub oidc: BTreeMap<String, ProviderSettings>,
        }

        $(
            $(#[doc = $page])+
            #[derive(Debug, Clone, PartialEq, Eq)]
            pub struct $Table {
                $($(#[doc = $doc])+ pub $key: $Type,)+
            }

            impl Default for $Table {
                fn default() -> Self {
                    Self { $($key: $default,)+ }
                }
            }
        )+

        /// The tables with what each is about, in the order of the reference.
        pub const TABLES: &[(&str, &[&str])] = &[$((stringify!($table), &[$($page),+]),)+];

        /// The keys, in the order of the reference.
        pub const KEYS: &[Key] = &[$($(
            Key {
                name: concat!(stringify!($table), ".", stringify!($key)),
                meaning: &[$($doc),+],
                number: keys!(@number $table $($number $unit)?),
                is_secret: <$Type as Setting>::IS_SECRET,
                accepts: || { let rule: Rule<$Type> = $rule; rule.words() },
                set: |config, value| {
                    let rule: Rule<$Type> = $rule;
                    let Some(value) = <$Type>::read(value).filter(|value| rule.takes(value)) else { return false };
                    config.$table.$key = value;
                    true
                },
                toml: |config| config.$table.$key.toml(),
                json: |config| config.$table.$key.json(),
            },
        )+)+];
    };
    (@number $table:ident) => { None };
    (@number $table:ident $number:ident $unit:literal) => {
        Some((concat!(stringify!($table), ".", stringify!($number)), $unit))
    };
}

pub(super) use keys;
