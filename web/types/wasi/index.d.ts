// `assemble.mjs` copies this package to `wasi/` in the page.
export * from "@bjorn3/browser_wasi_shim";
