//! The macros that declare the routes of `hubbub-api`.
//!
//! They replace utoipa's router, which can route a request only after it has built the route's description. Here the
//! description is compiled only with that crate's `openapi` feature.

use proc_macro::TokenStream;
use quote::{format_ident, quote};
use syn::{
    Ident, ItemFn, LitStr, Path, Token,
    parse::{Parse, ParseStream},
    parse_macro_input,
    punctuated::Punctuated,
};

/// `get, path = "/v1/rooms/{r}", …`
struct RouteArguments {
    method: Ident,
    path: LitStr,
    description: proc_macro2::TokenStream,
}

impl Parse for RouteArguments {
    fn parse(input: ParseStream<'_>) -> syn::Result<Self> {
        let method = input.parse()?;
        input.parse::<Token![,]>()?;
        let key: Ident = input.parse()?;
        if key != "path" {
            return Err(syn::Error::new(key.span(), "`path` must follow the method"));
        }
        input.parse::<Token![=]>()?;
        Ok(Self { method, path: input.parse()?, description: input.parse()? })
    }
}

/// Declares a handler's route. Takes the arguments of `utoipa::path`, beginning with the method and the path.
#[proc_macro_attribute]
pub fn route(arguments: TokenStream, handler: TokenStream) -> TokenStream {
    let RouteArguments { method, path, description } = parse_macro_input!(arguments);
    let handler = parse_macro_input!(handler as ItemFn);
    let (visibility, name) = (&handler.vis, &handler.sig.ident);
    let constant = route_constant(name);
    let http_method = format_ident!("{}", method.to_string().to_uppercase());
    quote! {
        #[cfg_attr(feature = "openapi", utoipa::path(#method, path = #path #description))]
        #handler

        #visibility const #constant: crate::routing::Route = crate::routing::Route {
            method: axum::http::Method::#http_method,
            path: #path,
            handler: |request, app| axum::handler::Handler::call(#name, request, app),
        };
    }
    .into()
}

/// Collects handlers that have a [`macro@route`] attribute: `routes![list, create]`.
#[proc_macro]
pub fn routes(handlers: TokenStream) -> TokenStream {
    let handlers = parse_macro_input!(handlers with Punctuated::<Path, Token![,]>::parse_terminated);
    let constants = handlers.iter().cloned().map(|mut handler| {
        if let Some(last) = handler.segments.last_mut() {
            last.ident = route_constant(&last.ident);
        }
        handler
    });
    quote! {{
        let routes = crate::routing::Routes::new(&[#(#constants),*]);
        #[cfg(feature = "openapi")]
        let routes = {
            #[derive(utoipa::OpenApi)]
            #[openapi(paths(#handlers))]
            struct RouteDescriptions;
            routes.described_by(<RouteDescriptions as utoipa::OpenApi>::openapi)
        };
        routes
    }}
    .into()
}

fn route_constant(handler: &Ident) -> Ident {
    format_ident!("{}_ROUTE", handler.to_string().to_uppercase(), span = handler.span())
}
