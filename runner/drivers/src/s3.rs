//! S3 and compatible stores: `s3://BUCKET/PREFIX`.
//!
//! The endpoint is the parameter `endpoint`, or else `AWS_ENDPOINT_URL_S3`, `AWS_ENDPOINT_URL` or that of the region. Credentials
//! come from the environment only. A conditional write is a `PUT` with `If-Match` or `If-None-Match`.

use crate::address::{decoded, variable};
use crate::template::{self, Commands};
use crate::{Driver, Options, http};
use rusty_s3::actions::ListObjectsV2;
use rusty_s3::{Bucket, Credentials, S3Action, UrlStyle};
use std::collections::{BTreeMap, HashSet};
use std::fmt::Display;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;
use tribunal_runner::{About, Client, Codec, Error, Key, Operation, Removal, Response, Tag, Workload};
use ureq::Agent;
use url::Url;

pub(crate) const DRIVER: Driver = Driver {
    name: "S3",
    workloads: &[Workload::ConditionalWrite, Workload::Register, Workload::Set],
    isolations: &[],
    sql: None,
    schemes: &["s3"],
    port: Some(443),
    secret_variables: &["AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN"],
    complete,
    connect,
};

/// How long a signed request is valid.
const VALIDITY: Duration = Duration::from_secs(900);

/// The object that marks the prefix as taken.
const CLAIM: &str = "run";

/// One step of the clean-up has this many threads, and each removes this many objects.
const REMOVERS: usize = 8;
const REMOVALS: usize = 16;

/// How often one read lists a set. Each repetition has found a new element, and a key gets few.
const MOST_LISTINGS: usize = 100;

/// The elements that any client has added or listed, by the path of their set.
static KNOWN_ELEMENTS: Mutex<BTreeMap<String, HashSet<i64>>> = Mutex::new(BTreeMap::new());

type HttpResponse = ureq::http::Response<String>;

/// The objects in a folder of the run.
struct Listing {
    /// Below the folder.
    names: Vec<String>,
    /// It took several requests, each of which saw the store at another time.
    is_paged: bool,
}

struct S3 {
    agent: Agent,
    bucket: Bucket,
    credentials: Option<Credentials>,
    prefix: String,
    options: Options,
    /// The objects that the clean-up has listed, and those among them that it has yet to remove.
    listed: HashSet<String>,
    doomed: Vec<String>,
}

/// Returns the URL of the endpoint, with the bucket, the prefix and the region as parameters.
#[expect(clippy::needless_pass_by_value, reason = "other drivers return their URL")]
fn complete(url: Url) -> Result<Url, String> {
    let setting = |parameter: &str, variables: [&str; 2]| {
        let given =
            url.query_pairs().find(|(name, _)| name == parameter).map(|(_, value)| value.into_owned());
        given.or_else(|| variables.into_iter().find_map(variable))
    };
    if url.port().is_some() || !url.username().is_empty() || !url.has_host() {
        return Err("write s3://BUCKET?endpoint=http://HOST:PORT, and put the keys in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY".into());
    }

    // With a misspelt endpoint, the requests would go to AWS.
    if url.query_pairs().any(|(name, _)| name != "endpoint" && name != "region") {
        return Err("an S3 URL has no parameters but `endpoint` and `region`".into());
    }

    let region =
        setting("region", ["AWS_REGION", "AWS_DEFAULT_REGION"]).unwrap_or_else(|| "us-east-1".into());
    let endpoint = setting("endpoint", ["AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"]);
    let endpoint = Url::parse(&endpoint.unwrap_or_else(|| format!("https://s3.{region}.amazonaws.com")));
    let endpoint = endpoint.ok().filter(|endpoint| matches!(endpoint.scheme(), "http" | "https"));
    let mut endpoint = endpoint.ok_or("the endpoint must be a URL that begins with http:// or https://")?;

    let prefix = decoded(url.path().trim_matches('/'));
    http::check_prefix(&prefix)?;
    if prefix.split('/').any(|part| part == "." || part == "..") {
        return Err("a part of the prefix is `.` or `..`, which an HTTP path cannot hold".into());
    }

    // The bucket would take the place of the last part of a path that does not end with `/`.
    endpoint.set_path(&format!("{}/", endpoint.path().trim_end_matches('/')));
    let parameters =
        [("bucket", url.host_str().unwrap_or_default()), ("prefix", &prefix), ("region", &region)];
    endpoint.query_pairs_mut().clear().extend_pairs(parameters);
    Ok(endpoint)
}

fn connect(url: &Url, options: &Options) -> Result<Box<dyn Client>, Error> {
    let parameter =
        |wanted| url.query_pairs().find(|(name, _)| name == wanted).unwrap_or_default().1.into_owned();
    let mut endpoint = url.clone();
    endpoint.set_query(None);

    let bucket = Bucket::new(endpoint, UrlStyle::Path, parameter("bucket"), parameter("region"));
    let s3 = S3 {
        agent: http::agent(url, "AWS_CA_BUNDLE", None)?,
        bucket: bucket.map_err(|error| Error::Fatal(error.to_string()))?,
        credentials: Credentials::from_env(),
        prefix: format!("{}/{}/", parameter("prefix"), options.namespace).trim_start_matches('/').into(),
        options: options.clone(),
        listed: HashSet::new(),
        doomed: Vec::new(),
    };
    s3.get(CLAIM)
        .map_err(|error| if let Error::Missing(message) = error { Error::Fatal(message) } else { error })?;
    Ok(Box::new(s3))
}

impl Client for S3 {
    fn invoke(&mut self, operation: &Operation) -> Result<Response, Error> {
        match *operation {
            Operation::Read(key) => Ok(Response::Value(self.get(key)?.map(|(value, _)| value))),
            Operation::ReadTagged(key) => self.get(key).map(Response::Tagged),
            Operation::Write(key, value) => self.put(key, value, None).map(|_| Response::Done),
            Operation::Delete(key) => self.delete(key).map(|()| Response::Done),
            Operation::WriteIf { key, value, ref expected } => {
                let condition = expected
                    .as_ref()
                    .and_then(Tag::as_str)
                    .map_or(("if-none-match", "*"), |tag| ("if-match", tag));
                self.put(key, value, Some(condition))
            }
            // Values are unique. So if the object changes between the two requests, it no longer holds `old`.
            Operation::Cas { key, old, new } => match self.get(key)? {
                Some((value, Tag::String(tag))) if value == old => Ok(Response::Applied(
                    self.put(key, new, Some(("if-match", &tag)))? != Response::Applied(false),
                )),
                _ => Ok(Response::Applied(false)),
            },

            Operation::Add(key, element) => {
                self.put(format!("{key}/{element}"), element, None)?;
                self.with_known_elements(key, |known| known.insert(element));
                Ok(Response::Done)
            }
            Operation::ReadSet(key) => self.elements(key).map(Response::Values),
            _ => Err(Error::unsupported(operation)),
        }
    }

    fn set_up(&mut self) -> Result<About, Error> {
        if !self.list("")?.names.is_empty() {
            return Err(Error::Fatal(format!("the prefix {} is in use", self.prefix)));
        }
        self.put(CLAIM, 0, None)?;

        // S3 has no version. Compatible stores name themselves in this header.
        let response = self.request(CLAIM)?;
        let server = response.headers().get("server").and_then(|server| server.to_str().ok());
        Ok(About {
            version: server.map(String::from),
            commands: template::for_header(self.commands(), &self.options),
            ..About::default()
        })
    }

    fn find_data(&mut self) -> Result<(), Error> {
        self.get(CLAIM)?.map(drop).ok_or_else(|| Error::Missing(format!("{}{CLAIM} is missing", self.prefix)))
    }

    /// It lists again until nothing new shows, because a listing may be incomplete.
    fn clean_up(&mut self, _: u32) -> Result<Removal, Error> {
        if self.doomed.is_empty() {
            self.doomed = self.list("")?.names;
            self.doomed.retain(|name| self.listed.insert(name.clone()));
            return Ok(if self.doomed.is_empty() { Removal::Done } else { Removal::Partial });
        }

        let batch = self.doomed.split_off(self.doomed.len().saturating_sub(REMOVERS * REMOVALS));
        let remove = |names: &[String]| names.iter().try_for_each(|name| self.delete(name));
        std::thread::scope(|scope| {
            let threads: Vec<_> = batch.chunks(REMOVALS).map(|names| scope.spawn(|| remove(names))).collect();
            threads
                .into_iter()
                .try_for_each(|thread| thread.join().map_err(|_| Error::unknown("a thread panicked"))?)
        })?;
        Ok(Removal::Partial)
    }
}

impl S3 {
    fn commands(&self) -> Commands {
        let key = template::literal(&format!("/{}/{}", self.bucket.name(), self.prefix)) + "{key}";
        let (get, put) = (format!("GET {key}"), format!("PUT {key}, body {{value}}"));
        let delete = ("delete", vec![format!("DELETE {key}")]);

        match self.options.workload {
            Workload::Set => vec![
                ("add", vec![format!("PUT {key}/{{number}}, body {{value}}")]),
                ("read", vec![format!("ListObjectsV2 {key}/")]),
            ],
            Workload::ConditionalWrite => vec![
                ("create", vec![format!("{put}, If-None-Match: *")]),
                ("write-if", vec![format!("{put}, If-Match: {{version}}")]),
                ("read", vec![get]),
                delete,
            ],
            _ => vec![
                ("cas", vec![get.clone(), format!("if that is {{old}}: {put}, If-Match: its ETag")]),
                ("read", vec![get]),
                ("write", vec![put]),
                delete,
            ],
        }
    }

    fn request(&self, name: impl Display) -> Result<HttpResponse, Error> {
        let name = format!("{}{name}", self.prefix);
        let url = self.bucket.get_object(self.credentials.as_ref(), &name).sign(VALIDITY);
        http::read(self.agent.get(url.as_str()).call())
    }

    fn delete(&self, name: impl Display) -> Result<(), Error> {
        let name = format!("{}{name}", self.prefix);
        let url = self.bucket.delete_object(self.credentials.as_ref(), &name).sign(VALIDITY);
        let response = http::read(self.agent.delete(url.as_str()).call())?;
        if code(&response) == "NoSuchKey" { Ok(()) } else { successful(response).map(drop) }
    }

    fn get(&self, name: impl Display) -> Result<Option<(i64, Tag)>, Error> {
        let response = self.request(name)?;
        if code(&response) == "NoSuchKey" {
            return Ok(None);
        }

        let response = successful(response)?;
        let tag = etag(&response).ok_or_else(|| Error::unknown("the response has no ETag"))?;
        Ok(Some((self.options.codec.decode(response.body())?, tag)))
    }

    fn put(
        &self,
        name: impl Display,
        value: i64,
        condition: Option<(&str, &str)>,
    ) -> Result<Response, Error> {
        let name = format!("{}{name}", self.prefix);
        let mut action = self.bucket.put_object(self.credentials.as_ref(), &name);
        condition.iter().for_each(|&(header, tag)| action.headers_mut().insert(header, tag));

        let request = self.agent.put(action.sign(VALIDITY).as_str());
        let request =
            condition.into_iter().fold(request, |request, (header, tag)| request.header(header, tag));
        let response = http::read(request.send(self.options.codec.encode(value)))?;

        match (response.status().as_u16(), code(&response)) {
            (412, _) | (404, "NoSuchKey") if condition.is_some() => Ok(Response::Applied(false)),
            // Another request was in progress. That says nothing about the condition.
            (409, "ConditionalRequestConflict") => {
                Err(Error::Refused("HTTP 409 ConditionalRequestConflict".into()))
            }
            _ => Ok(Response::Written(etag(&successful(response)?))),
        }
    }

    /// Reads a set atomically, although a listing in several pages may miss one new element and show a later one.
    ///
    /// Sets only grow. So a listing with exactly the elements that were known at its start shows the set of that moment. One
    /// that lacks a known element is the store's fault, and must reach the history. Any other is repeated.
    fn elements(&self, key: Key) -> Result<Vec<i64>, Error> {
        for _ in 0..MOST_LISTINGS {
            let before = self.with_known_elements(key, |known| known.clone());
            let Listing { names, is_paged } = self.list(&format!("{key}/"))?;
            let elements = names.iter().map(|name| Codec::default().decode(name));
            let elements = elements.collect::<Result<Vec<i64>, Error>>()?;
            self.with_known_elements(key, |known| known.extend(&elements));

            let found: HashSet<i64> = elements.iter().copied().collect();
            let may_be_torn = is_paged && found.len() > before.len() && found.is_superset(&before);
            if !may_be_torn {
                return Ok(elements);
            }
        }
        Err(Error::unknown("the set grew during every listing"))
    }

    fn with_known_elements<T>(&self, key: Key, access: impl FnOnce(&mut HashSet<i64>) -> T) -> T {
        let mut sets = KNOWN_ELEMENTS.lock().unwrap_or_else(PoisonError::into_inner);
        access(sets.entry(format!("{}{key}", self.prefix)).or_default())
    }

    fn list(&self, folder: &str) -> Result<Listing, Error> {
        let prefix = format!("{}{folder}", self.prefix);
        let mut action = self.bucket.list_objects_v2(self.credentials.as_ref());
        action.with_prefix(&prefix);

        // Stores encode a space or a `%` in the user's prefix in different ways. What follows it has neither.
        let own = format!("{}/{folder}", self.options.namespace);
        let mut names = Vec::new();
        let mut tokens = HashSet::new();
        loop {
            let response = successful(http::read(self.agent.get(action.sign(VALIDITY).as_str()).call())?)?;
            let page = ListObjectsV2::parse_response(response.body()).map_err(Error::unknown)?;
            for object in &page.contents {
                let outside =
                    || Error::Impossible(format!("a listing of {prefix} has the object {}", object.key));
                names.push(decoded(&object.key).split_once(&own).ok_or_else(outside)?.1.to_owned());
            }
            // Stores that have folders may list them.
            names.retain(|name: &String| !name.is_empty() && !name.ends_with('/'));

            let is_truncated = response.body().contains("<IsTruncated>true<");
            match page.next_continuation_token.filter(|token| is_truncated && tokens.insert(token.clone())) {
                Some(token) => action.with_continuation_token(token),
                None if is_truncated => {
                    return Err(Error::unknown("a truncated listing has no token for its rest"));
                }
                None => return Ok(Listing { names, is_paged: !tokens.is_empty() }),
            }
        }
    }
}

fn successful(response: HttpResponse) -> Result<HttpResponse, Error> {
    let message = || format!("HTTP {} {}", response.status().as_u16(), code(&response));
    match (response.status().as_u16(), code(&response)) {
        (200..=299, _) => Ok(response),
        (_, "NoSuchBucket") => Err(Error::Missing(message())),
        (301 | 401 | 403 | 501, _)
        | (
            _,
            "AuthorizationQueryParametersError" | "EntityTooLarge" | "InvalidBucketName" | "KeyTooLongError",
        ) => Err(Error::Fatal(message())),
        _ => Err(Error::Unknown(message())),
    }
}

/// The code of an error response.
fn code(response: &HttpResponse) -> &str {
    let after = response.body().split_once("<Code>").unwrap_or_default().1;
    after.split_once("</Code>").unwrap_or_default().0
}

fn etag(response: &HttpResponse) -> Option<Tag> {
    response.headers().get("etag")?.to_str().ok().map(Tag::from)
}
