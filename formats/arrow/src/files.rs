//! Files of Parquet and Arrow, for every command that reads histories.

#[cfg(feature = "parquet")]
mod readers;

/// Lets this program read Parquet and Arrow files wherever it reads histories. Without the feature `parquet` it does nothing.
pub fn install() {
    #[cfg(feature = "parquet")]
    tribunal_formats::columnar::install(readers::read);
}
