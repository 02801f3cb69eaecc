//! A connection for statements of the caller's own, for each of which `--init-sql` holds.

use super::Connection;
use tribunal_runner::Error;

/// A session of a [`Database`](super::Database).
pub struct Session {
    /// It is in autocommit mode.
    pub connection: Box<dyn Connection>,
    pub(super) after_begin: String,
    /// Its settings last for one transaction, so every statement needs one.
    pub(super) is_pooled: bool,
}

impl Session {
    /// Runs the statements that begin a transaction, and then the settings of each transaction.
    ///
    /// # Errors
    /// If one of them has no result.
    pub fn begin(&mut self, statements: &[String]) -> Result<(), Error> {
        let settings = Some(&self.after_begin).filter(|settings| !settings.is_empty());
        statements
            .iter()
            .chain(settings)
            .try_for_each(|statement| self.connection.execute(statement).map(drop))
    }

    /// Runs a statement while no transaction is open.
    ///
    /// # Errors
    /// If it has no result. The caller must then roll back.
    pub fn autocommit<T>(
        &mut self,
        statement: impl FnOnce(&mut dyn Connection) -> Result<T, Error>,
    ) -> Result<T, Error> {
        if !self.is_pooled {
            return statement(&mut *self.connection);
        }

        self.begin(&["BEGIN".into()])?;
        let result = statement(&mut *self.connection)?;
        self.connection.execute("COMMIT")?;
        Ok(result)
    }
}
