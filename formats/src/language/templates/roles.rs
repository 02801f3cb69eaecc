//! What a field may hold, by its path and the entries of the mapping that can reach it.

use crate::format::ReadOptions;
use crate::identifiers::is_name;
use crate::mapping::{DURATION, ERROR, Mapping, Place, REQUEST, TXN, Test, is_below, is_within, last_part};
use crate::names::{self, Member};
use crate::words::answers::may_be_error;
use crate::words::fields::{Word, word};
use rustc_hash::FxHashSet;
use tribunal_history::history::Datum;

/// Who looks at the records. This decides which values are words.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Purpose {
    /// The mapping is applied to each record by itself.
    Mapping { is_table: bool },
    /// Inference looks at all records.
    Inference,
    /// So does a survey, which also lists the words of each field.
    Survey,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Role {
    /// A process, a key or another identifier.
    Name(Member),
    /// An argument or a result.
    Value(Member),
    /// An instant or a duration.
    Time,
    Unused,
    /// Nothing looks at its value.
    Ignored,
    /// Each of its values may have a meaning.
    Word,
}

/// What a list or an object in a field is. One that is neither entered nor data is a word.
#[derive(Clone, Copy, Default, Debug)]
pub(super) struct Collections {
    pub(super) enters_objects: bool,
    pub(super) enters_lists: bool,
    /// A list of two scalars is entered, as a cas has it.
    pub(super) enters_pairs: bool,
    pub(super) are_data: bool,
}

/// All that decides which values of a field are data.
#[derive(Debug)]
pub(super) struct Description {
    pub(super) purpose: Purpose,
    pub(super) role: Role,
    pub(super) collections: Collections,
    /// A number in it keeps its spelling.
    pub(super) is_name: bool,
    /// All integers from this one on are data of one sort, except for the greatest.
    pub(super) least_plain_integer: Option<i64>,
    /// So are all strings, except for the empty one, `nemesis`, and those in brackets in a table.
    pub(super) has_plain_texts: bool,
    /// The mapping ignores it, but it is kept for a survey, or for the text of its record.
    pub(super) is_spare: bool,
    /// Rules look at its value. They list these values, and look for these parts.
    pub(super) is_tested: bool,
    pub(super) listed_integers: FxHashSet<i64>,
    pub(super) listed_texts: FxHashSet<Box<str>>,
    pub(super) parts: Vec<Box<str>>,
    /// `take` drops it if it says that the call succeeded.
    pub(super) may_confirm: bool,
    /// `quoted_numbers` applies to it.
    pub(super) is_unquoted: bool,
    /// The number of the argument or result that it belongs to, if the reader may compare that with another.
    pub(super) group: Option<u8>,
    /// The paths by which the mapping can reach it: the recorded one, and those through standard names.
    aliases: Vec<String>,
    /// The mapping takes it apart, so its inner fields do not have its role.
    is_opened: bool,
    /// It holds results, or is inside a field that does.
    is_of_results: bool,
}

impl Description {
    pub(super) fn word(purpose: Purpose) -> Self {
        Self {
            purpose,
            role: Role::Word,
            collections: Collections::default(),
            is_name: false,
            least_plain_integer: None,
            has_plain_texts: false,
            is_spare: false,
            is_tested: false,
            listed_integers: FxHashSet::default(),
            listed_texts: FxHashSet::default(),
            parts: Vec::new(),
            may_confirm: false,
            is_unquoted: false,
            group: None,
            aliases: Vec::new(),
            is_opened: false,
            is_of_results: false,
        }
    }

    /// That of the field with this number and path. `outer` is that of the collection which it is in.
    pub(super) fn new(
        number: u8,
        path: &str,
        outer: Option<&Self>,
        purpose: Purpose,
        options: &ReadOptions,
    ) -> Self {
        let mut description = Self::word(purpose);
        description.aliases = inherited_aliases(path, outer);
        match purpose {
            Purpose::Mapping { .. } => description.describe_for_mapping(number, path, outer, options),
            Purpose::Inference | Purpose::Survey => description.describe_for_inference(path, outer, options),
        }
        description.find_plain_data();
        description
    }

    fn describe_for_mapping(&mut self, number: u8, path: &str, outer: Option<&Self>, options: &ReadOptions) {
        let mapping = &options.mapping;
        let places = Vec::from_iter(mapping.places().filter(|place| self.is_at(place)));
        let is_always_placed =
            mapping.fields.iter().any(|place| !place.is_combined && *place.paths[0] == *path);

        // Without a place, a cell is what its name says, and an inner field is a part of its collection.
        let by_name =
            outer.is_none().then(|| member_by_name(path, mapping)).flatten().filter(|_| !is_always_placed);
        let unplaced = match outer {
            _ if is_always_placed => None,
            None => Some(by_name.map_or(Role::Unused, Role::of_member)),
            Some(outer) if outer.is_opened && !matches!(outer.role, Role::Value(_)) => Some(Role::Unused),
            Some(outer) => Some(outer.role),
        };
        let roles = places.iter().map(|place| Role::of_place(place)).chain(unplaced);
        self.role = roles.reduce(Role::and).unwrap_or(Role::Word);
        if (outer.is_some() || self.role == Role::Unused) && places.is_empty() && is_error(path, mapping) {
            self.role = Role::Word;
        }

        self.add_standard_aliases(path, &places, by_name, outer, options);
        self.is_opened = mapping.fields.iter().flat_map(|place| &place.paths).any(|own| self.is_above(own));
        self.is_name = options.rewrites() && is_name(path, mapping);
        self.describe_collections(path, outer, options);
        self.add_tests(&places, mapping);

        if let Role::Value(_) = self.role {
            let inherited = outer.filter(|_| places.is_empty()).and_then(|outer| outer.group);
            self.group = options.rewrites().then(|| inherited.unwrap_or(number));
            self.is_unquoted = mapping.quoted_numbers == Some(true);
            self.may_confirm = outer.is_some() && taken_paths(mapping).next().is_some();
            if self.may_confirm && Member::called(last_part(path)) == Some(Member::Outcome) {
                self.role = Role::Word;
            }
        }

        let is_named = |own: &str| self.is_above(own) || self.aliases.iter().any(|alias| alias == own);
        let is_needed = !places.is_empty() || self.is_opened || mapping.paths_of_rules().any(is_named);
        let is_taken_out = outer.is_none_or(|outer| !matches!(outer.role, Role::Value(_)));
        if mapping.ignores(path) && !is_needed && is_taken_out && (options.rewrites() || by_name.is_none()) {
            self.role = Role::Ignored;
            self.collections = Collections::default();
        }
    }

    fn is_at(&self, place: &Place) -> bool {
        place.paths.iter().any(|own| self.aliases.iter().any(|alias| **alias == **own))
    }

    /// Whether a path leads into it.
    fn is_above(&self, path: &str) -> bool {
        self.aliases.iter().any(|alias| is_below(path, alias))
    }

    /// Adds the paths by which rules see it after earlier entries have moved it.
    fn add_standard_aliases(
        &mut self,
        path: &str,
        places: &[&Place],
        by_name: Option<Member>,
        outer: Option<&Self>,
        options: &ReadOptions,
    ) {
        self.aliases.extend(by_name.map(|member| member.name().to_owned()));
        for place in places {
            self.aliases.push(place.role.to_string());
            self.aliases.extend((0..place.paths.len()).map(|at| format!("{}.{at}", place.role)));
        }

        // `take` and `keyed` put an inner value in the place of the outer one.
        if let Some(outer) = outer.filter(|outer| matches!(outer.role, Role::Value(_))) {
            self.aliases.extend_from_slice(&outer.aliases);
            if options.keyed == Some(true) && last_part(path) == "0" {
                self.aliases.extend([Member::Key, Member::Lock].map(|member| member.name().to_owned()));
            }
        }
        self.aliases.sort_unstable();
        self.aliases.dedup();
    }

    fn describe_collections(&mut self, path: &str, outer: Option<&Self>, options: &ReadOptions) {
        let mapping = &options.mapping;
        let own_paths =
            self.aliases.iter().filter(|alias| outer.is_none_or(|outer| !outer.aliases.contains(alias)));
        let is_inside = |inner: &str| own_paths.clone().any(|alias| is_below(inner, alias));
        let has_paths_into = mapping.all_paths().chain(mapping.paths_of_rules()).any(is_inside);

        self.collections = Collections {
            enters_objects: has_paths_into,
            enters_lists: has_paths_into,
            enters_pairs: false,
            // Whether a rule can reach into it through an alias of the outer field depends on the record.
            are_data: !mapping.paths_of_rules().any(|inner| self.is_above(inner)),
        };
        if !matches!(self.role, Role::Value(_)) {
            return;
        }

        let is_outermost = outer.is_none_or(|outer| outer.is_opened || !matches!(outer.role, Role::Value(_)));
        let taken = FxHashSet::from_iter(taken_paths(mapping));
        // A second path may lead into what the first one has taken.
        let leads_on = |taken_path: &&str| {
            let steps = Vec::from_iter(taken_path.split('.'));
            let inner_steps = if taken.len() > 1 { &steps[..] } else { &steps[..steps.len() - 1] };
            is_outermost || inner_steps.contains(&names::local(last_part(path)))
        };
        let has_index = |taken_path: &&str| taken_path.split('.').any(|step| step.parse::<usize>().is_ok());
        let is_keyed = options.keyed == Some(true);
        let has_columns = mapping.rules.iter().any(|rule| rule.then.columns.is_some());

        self.collections.enters_objects |= taken.iter().any(leads_on);
        self.collections.enters_lists |=
            is_keyed || (taken.iter().any(leads_on) && taken.iter().any(has_index));
        self.collections.enters_pairs = true;
        self.collections.are_data &= !has_columns && mapping.quoted_numbers != Some(true);
    }

    fn add_tests(&mut self, places: &[&Place], mapping: &Mapping) {
        let conditions = mapping.rules.iter().flat_map(|rule| &rule.when);
        let is_reached = |path: &str| self.aliases.iter().any(|alias| alias == path);
        let tests = Vec::from_iter(conditions.filter(|(path, _)| is_reached(path)).map(|(_, test)| test));

        // A rule finds a listed value among the items of an unused list.
        let mut sees_inside = self.role == Role::Unused;
        for test in tests {
            self.is_tested |= !matches!(test, Test::Present(_));
            match test {
                Test::Present(_) => {}
                Test::Contains(part) => {
                    self.parts.push(part.clone());
                    sees_inside = true;
                }
                Test::OneOf(values) | Test::NoneOf(values) => {
                    for value in values {
                        match value {
                            Datum::Int(int) => _ = self.listed_integers.insert(*int),
                            Datum::Text(text) => _ = self.listed_texts.insert(text.clone()),
                            Datum::List(_) | Datum::Map(_) => sees_inside = true,
                            _ => {}
                        }
                    }
                }
            }
        }

        if self.parts.len() > u8::BITS as usize {
            self.role = Role::Word;
        }
        if self.is_tested && sees_inside {
            self.collections = Collections::default();
            // A key of several fields is such a collection.
            if places.iter().any(|place| place.paths.len() > 1) {
                self.role = Role::Word;
            }
        }
    }

    /// For a nested field that no mapping names, the role is a guess. It changes no meaning, because a sample counts only if each piece
    /// of data has ended up in the role that was guessed.
    fn describe_for_inference(&mut self, path: &str, outer: Option<&Self>, options: &ReadOptions) {
        let mapping = &options.mapping;
        let placed = mapping.places().find(|place| self.is_at(place));
        let is_item = outer.is_some() && last_part(path).parse::<usize>().is_ok();
        let member = match (outer, placed) {
            (_, Some(place)) => place.member,
            (None, None) => mapping.member_of(path),
            (Some(_), None) if is_item => Some(Member::Value),
            (Some(_), None) if taken_paths(mapping).any(|taken| last_part(taken) == last_part(path)) => {
                Some(Member::Result)
            }
            (Some(outer), None) => likely_member(last_part(path), outer.is_of_results),
        };
        let is_duration = mapping.durations().any(|own| own == path);
        let standard = member.map(Member::name).or(is_duration.then_some(DURATION));
        let is_placed_id = placed.is_some_and(|place| *place.role == *REQUEST);

        self.add_standard_aliases(
            path,
            placed.as_slice(),
            member.filter(|_| outer.is_none()),
            outer,
            options,
        );
        let is_tested =
            outer.is_some() && self.aliases.iter().any(|alias| alias != path && mapping.tests(alias));
        let is_taken_apart = mapping.all_paths().any(|own| is_below(own, path));
        let is_word =
            is_tested || is_taken_apart || standard.into_iter().chain([path]).any(|name| mapping.tests(name));
        self.role = match (member, word(path)) {
            _ if is_word => Role::Word,
            _ if is_placed_id => Role::Name(Member::Id),
            (None, _) if mapping.ignores(path) && placed.is_none() => Role::Unused,
            (None | Some(Member::StartTs), Some(Word::Clock(..) | Word::Lasts)) => Role::Time,
            (None, _) if is_duration => Role::Time,
            (None, None) if !is_error(path, mapping) => Role::Unused,
            (Some(member), _) if is_data_for_inference(member) => Role::of_member(member),
            _ => Role::Word,
        };

        let is_about = |tested: &str| tested == path || Some(tested) == standard;
        let mut conditions = mapping.rules.iter().flat_map(|rule| &rule.when);
        let is_compared =
            conditions.any(|(tested, test)| is_about(tested) && !matches!(test, Test::Present(_)));
        let has_path = outer.is_some() || !path.contains('.');
        self.collections.enters_objects = has_path && !is_tested && !is_compared && !is_error(path, mapping);
        self.collections.enters_pairs = has_path && self.role == Role::Value(Member::Value);

        self.is_spare = self.role == Role::Unused && mapping.ignores(path) && placed.is_none();
        self.is_name = is_name(path, mapping);
        self.is_of_results = outer.is_some_and(|outer| outer.is_of_results) || member == Some(Member::Result);
    }
}

impl Role {
    fn of_member(member: Member) -> Self {
        use Member::{
            Clock, CommitTs, End, Fence, Hint, Id, Index, Key, Lock, New, Old, Permits, Process, Replica,
            Result, Start, StartTs, Time, Until, Value, Version,
        };
        match member {
            Process | Key | Lock | Id | Index | Replica | Hint => Self::Name(member),
            Version | Fence | Permits | Clock | StartTs | CommitTs => Self::Name(member),
            Value | Result | Old | New => Self::Value(member),
            Start | End | Time | Until => Self::Time,
            _ => Self::Word,
        }
    }

    fn of_place(place: &Place) -> Self {
        match (place.member, &*place.role) {
            (Some(member), _) => Self::of_member(member),
            (None, DURATION) => Self::Time,
            (None, TXN | REQUEST) => Self::Name(Member::Id),
            (None, ERROR) => Self::Word,
            // It is an argument of a data type.
            (None, _) => Self::Value(Member::Value),
        }
    }

    /// The role of a field that may have either of two.
    fn and(self, other: Self) -> Self {
        match (self, other) {
            (role, Self::Unused) | (Self::Unused, role) => role,
            (Self::Name(_), Self::Name(_))
            | (Self::Value(_), Self::Value(_) | Self::Name(_))
            | (Self::Time, Self::Time | Self::Name(_)) => self,
            (Self::Name(_), Self::Value(_) | Self::Time) => other,
            _ => Self::Word,
        }
    }
}

/// The recorded path of a field, and those through the aliases of its collection. A path may leave out the namespace of a nested name.
fn inherited_aliases(path: &str, outer: Option<&Description>) -> Vec<String> {
    let Some(outer) = outer else { return vec![path.to_owned()] };
    let name = last_part(path);
    let both = |alias: &String| [name, names::local(name)].map(|name| format!("{alias}.{name}"));
    let mut aliases = Vec::from_iter(outer.aliases.iter().flat_map(both));
    aliases.dedup();
    aliases
}

fn member_by_name(name: &str, mapping: &Mapping) -> Option<Member> {
    Member::from_name(name).or_else(|| Member::called(name).filter(|_| !mapping.is_complete))
}

/// The standard field that inference may make of a nested one.
fn likely_member(name: &str, is_in_result: bool) -> Option<Member> {
    match Member::called(name) {
        // The second is serde's `{"Ok":17}`.
        Some(Member::Value | Member::Ok) if is_in_result => Some(Member::Result),
        member => member,
    }
}

/// Steps of inference compare the other members across records.
fn is_data_for_inference(member: Member) -> bool {
    use Member::{Clock, CommitTs, Fence, Permits, StartTs, Until, Version};
    !matches!(member, Version | Fence | Permits | Clock | StartTs | CommitTs | Until)
}

fn is_error(path: &str, mapping: &Mapping) -> bool {
    let mut places = mapping.places().filter(|place| *place.role == *ERROR);
    may_be_error(last_part(path), &Datum::Int(0))
        || places.any(|place| place.paths.iter().any(|own| is_within(path, own)))
}

fn taken_paths(mapping: &Mapping) -> impl Iterator<Item = &str> {
    mapping.rules.iter().filter_map(|rule| rule.then.take.as_deref())
}
