//! S3 and compatible stores: `s3://BUCKET/PREFIX`.
//!
//! The endpoint is the parameter `endpoint`, or else `AWS_ENDPOINT_URL_S3`, `AWS_ENDPOINT_URL` or that of the region. Credentials
//! come from the environment only. A conditional write is a `PUT` with `If-Match` or `If-None-Match`.

use crate::address::{decoded, variable};
use crate::{Driver, Options, http};
use rusty_s3::actions::ListObjectsV2;
use rusty_s3::{Bucket, Credentials, S3Action, UrlStyle};
use std::time::Duration;
use tribunal_runner::{Client, Error, Key, Operation, Response, Tag, Workload};
use ureq::Agent;
use url::Url;

pub(crate) const DRIVER: Driver = Driver {
    name: "S3",
    workloads: &[Workload::ConditionalWrite, Workload::Register, Workload::Set],
    isolations: &[],
    has_sql: false,
    schemes: &["s3"],
    port: Some(443),
    secret_variables: &["AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN"],
    complete,
    connect,
};

/// How long a signed request is valid.
const VALIDITY: Duration = Duration::from_secs(900);

type HttpResponse = ureq::http::Response<String>;

struct S3 {
    agent: Agent,
    bucket: Bucket,
    credentials: Option<Credentials>,
    prefix: String,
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

    let region =
        setting("region", ["AWS_REGION", "AWS_DEFAULT_REGION"]).unwrap_or_else(|| "us-east-1".into());
    let endpoint = setting("endpoint", ["AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"]);
    let endpoint = Url::parse(&endpoint.unwrap_or_else(|| format!("https://s3.{region}.amazonaws.com")));
    let endpoint = endpoint.ok().filter(|endpoint| matches!(endpoint.scheme(), "http" | "https"));
    let mut endpoint = endpoint.ok_or("the endpoint must be a URL that begins with http:// or https://")?;

    let prefix = decoded(url.path().trim_matches('/'));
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
    };
    s3.get("run")?;
    Ok(Box::new(s3))
}

impl Client for S3 {
    fn invoke(&mut self, operation: &Operation) -> Result<Response, Error> {
        match *operation {
            Operation::Read(key) => Ok(Response::Value(self.get(key)?.map(|(value, _)| value))),
            Operation::ReadTagged(key) => self.get(key).map(Response::Tagged),
            Operation::Write(key, value) => self.put(key, value, None).map(|_| Response::Done),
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
                self.put(format!("{key}/{element}"), element, None).map(|_| Response::Done)
            }
            Operation::ReadSet(key) => self.elements(key).map(Response::Values),
            _ => Err(Error::unsupported(operation)),
        }
    }

    fn set_up(&mut self) -> Result<(), Error> {
        if !self.list("")?.is_empty() {
            return Err(Error::Fatal(format!("the prefix {} is in use", self.prefix)));
        }
        self.put("run", 0, None).map(drop)
    }

    fn clean_up(&mut self, _: u32) -> Result<(), Error> {
        for name in self.list("")? {
            let name = format!("{}{name}", self.prefix);
            let url = self.bucket.delete_object(self.credentials.as_ref(), &name).sign(VALIDITY);
            successful(http::read(self.agent.delete(url.as_str()).call())?)?;
        }
        Ok(())
    }
}

impl S3 {
    fn get(&self, name: impl std::fmt::Display) -> Result<Option<(i64, Tag)>, Error> {
        let name = format!("{}{name}", self.prefix);
        let url = self.bucket.get_object(self.credentials.as_ref(), &name).sign(VALIDITY);
        let response = http::read(self.agent.get(url.as_str()).call())?;
        if code(&response) == "NoSuchKey" {
            return Ok(None);
        }

        let response = successful(response)?;
        let tag = etag(&response).ok_or_else(|| Error::unknown("the response has no ETag"))?;
        Ok(Some((response.body().parse().map_err(Error::unknown)?, tag)))
    }

    fn put(
        &self,
        name: impl std::fmt::Display,
        value: i64,
        condition: Option<(&str, &str)>,
    ) -> Result<Response, Error> {
        let name = format!("{}{name}", self.prefix);
        let mut action = self.bucket.put_object(self.credentials.as_ref(), &name);
        condition.iter().for_each(|&(header, tag)| action.headers_mut().insert(header, tag));

        let request = self.agent.put(action.sign(VALIDITY).as_str());
        let request =
            condition.into_iter().fold(request, |request, (header, tag)| request.header(header, tag));
        let response = http::read(request.send(value.to_string()))?;

        match (response.status().as_u16(), code(&response)) {
            (412, _) | (404, "NoSuchKey") if condition.is_some() => Ok(Response::Applied(false)),
            // Another request was in progress. That says nothing about the condition.
            (409, "ConditionalRequestConflict") => {
                Err(Error::Refused("HTTP 409 ConditionalRequestConflict".into()))
            }
            _ => Ok(Response::Written(etag(&successful(response)?))),
        }
    }

    fn elements(&self, key: Key) -> Result<Vec<i64>, Error> {
        self.list(&format!("{key}/"))?.iter().map(|name| name.parse().map_err(Error::unknown)).collect()
    }

    /// The objects in a folder of the run, by their names below it.
    fn list(&self, folder: &str) -> Result<Vec<String>, Error> {
        let prefix = format!("{}{folder}", self.prefix);
        let mut action = self.bucket.list_objects_v2(self.credentials.as_ref());
        action.with_prefix(&prefix);

        let mut names = Vec::new();
        loop {
            let response = successful(http::read(self.agent.get(action.sign(VALIDITY).as_str()).call())?)?;
            let page = ListObjectsV2::parse_response(response.body()).map_err(Error::unknown)?;
            let keys = page.contents.iter().map(|object| decoded(&object.key));
            names.extend(keys.filter_map(|key| key.strip_prefix(&prefix).map(String::from)));

            match page.next_continuation_token.filter(|token| !token.is_empty()) {
                Some(token) => action.with_continuation_token(token),
                None => return Ok(names),
            }
        }
    }
}

fn successful(response: HttpResponse) -> Result<HttpResponse, Error> {
    let message = || format!("HTTP {} {}", response.status().as_u16(), code(&response));
    match (response.status().as_u16(), code(&response)) {
        (200..=299, _) => Ok(response),
        (301 | 401 | 403 | 501, _) | (_, "NoSuchBucket") => Err(Error::Fatal(message())),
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
