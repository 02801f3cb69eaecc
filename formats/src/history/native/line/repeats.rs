//! Makes operations of the records that were held back as [repeats](crate::usage) of a model.

use super::cache::Instance;
use super::template::Template;
use super::{Draft, Scratch};
use crate::record::Syntax;
use crate::usage::{Entry, Record, Sample};

impl Draft<'_> {
    /// Appends whole records in their standard form and their repeats. `None` if one of them is wrong.
    pub(super) fn take_sample(&mut self, rows: &[Record], sample: &Sample) -> Option<()> {
        let mut templates = Vec::from_iter(rows.iter().map(|_| None));
        let mut scratch = Scratch::default();
        let mut data = Vec::new();

        for (at, entry) in sample.entries().iter().enumerate() {
            let model = &rows[entry.row()];
            if entry.is_repeat() {
                sample.data(at, &mut data);
                let template = templates[entry.row()].get_or_insert_with(|| {
                    Template::of_model(self, model.clone(), sample.shapes(entry.row()).to_vec(), &data)
                });
                // The text is not its own, so its errors must not be shown.
                let Entry { line, offset, .. } = *entry;
                let instance = || Instance {
                    line,
                    offset,
                    text: model.text.as_bytes(),
                    cells: Some(&[]),
                    syntax: Syntax::Other,
                };
                self.apply(template, &mut data, line, instance, &mut scratch)?;
            } else {
                self.take_record(model, &mut scratch);
            }

            if self.is_wrong() {
                return None;
            }
        }
        Some(())
    }
}
