//! Files of Parquet and Arrow, for the program and for paths: with the feature `parquet` by a reader of its own, else by the package
//! pyarrow.

#[cfg(not(feature = "parquet"))]
mod pyarrow;

/// Lets this process read them.
pub(crate) fn install() {
    tribunal_arrow::install();
    #[cfg(not(feature = "parquet"))]
    tribunal_formats::columnar::install(pyarrow::read);
}
