//! The kinds of faults, and what each needs.

/// A kind of fault.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Fault {
    /// Kills a server, and starts it again.
    Kill,
    /// Stops a server, and lets it continue.
    Pause,
    /// Closes the connections to a node, and every new one.
    Cut,
    /// Delays what clients and a node send to each other.
    Delay,
    /// Holds back all that clients and a node send to each other.
    Partition,
    /// Kills all servers at once.
    KillAll,
    /// Kills a server, and undoes the writes that it has not synced.
    PowerLoss,
    /// The same for all servers at once.
    PowerLossAll,
    /// Kills a server, and flips a bit in one of its files.
    Corrupt,
    /// Kills a server, and cuts the end off one of its files.
    Truncate,
    /// Cuts one server off from the others.
    Isolate,
    /// Cuts half of the servers off from the rest.
    Split,
    /// The same, but one server still reaches both sides.
    Bridge,
    /// Drops the packets from one server to the others, or those to it.
    OneWay,
    /// Runs the user's commands.
    Command,
}

impl Fault {
    /// The faults that are chosen by name.
    pub const NAMED: &[Self] = &[
        Self::Kill,
        Self::Pause,
        Self::Cut,
        Self::Delay,
        Self::Partition,
        Self::KillAll,
        Self::PowerLoss,
        Self::PowerLossAll,
        Self::Corrupt,
        Self::Truncate,
        Self::Isolate,
        Self::Split,
        Self::Bridge,
        Self::OneWay,
    ];

    /// Its name on the command line.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Kill => "kill",
            Self::Pause => "pause",
            Self::Cut => "cut",
            Self::Delay => "delay",
            Self::Partition => "partition",
            Self::KillAll => "kill-all",
            Self::PowerLoss => "power-loss",
            Self::PowerLossAll => "power-loss-all",
            Self::Corrupt => "corrupt",
            Self::Truncate => "truncate",
            Self::Isolate => "isolate",
            Self::Split => "split",
            Self::Bridge => "bridge",
            Self::OneWay => "one-way",
            Self::Command => "command",
        }
    }

    /// Whether it acts on processes: those of a server, or else of an adapter.
    #[must_use]
    pub fn needs_server(self) -> bool {
        matches!(self, Self::Kill | Self::Pause | Self::KillAll) || self.needs_disk() || self.damages_files()
    }

    /// Whether it acts on a relay.
    #[must_use]
    pub fn needs_relay(self) -> bool {
        matches!(self, Self::Cut | Self::Delay | Self::Partition)
    }

    /// Whether it acts between servers, in a private network.
    #[must_use]
    pub fn needs_network(self) -> bool {
        matches!(self, Self::Isolate | Self::Split | Self::Bridge | Self::OneWay)
    }

    /// Whether the folders must be on a file system that can lose power.
    #[must_use]
    pub fn needs_disk(self) -> bool {
        matches!(self, Self::PowerLoss | Self::PowerLossAll)
    }

    /// Whether it changes data that was synced.
    #[must_use]
    pub fn damages_files(self) -> bool {
        matches!(self, Self::Corrupt | Self::Truncate)
    }

    pub(crate) fn hits_all(self) -> bool {
        matches!(self, Self::KillAll | Self::PowerLossAll)
    }
}
