//! The routes: maps addresses to handlers.

use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::extract::{Path, RawQuery, State};
use axum::http::{HeaderMap, StatusCode, header};
use axum::middleware::from_fn_with_state;
use axum::response::{Html, IntoResponse, Redirect, Response};
use axum::routing::{get, post};
use maud::html;
use scenarios::Scenario;
use tokio::time::timeout;

use crate::dashboard::guard::{Hosts, guard};
use crate::dashboard::pages::{coverage, failure, invariant, overview, scenario};
use crate::dashboard::parts::frame::{Section, page};
use crate::dashboard::parts::summary;
use crate::dashboard::sources::campaign::Campaigns;
use crate::dashboard::{Dashboard, live};
use engine::analysis::picture;
use engine::analysis::timeline::{page as figure, svg};
use engine::base::error::Error;
use engine::base::system_file;
use engine::campaigns::data_dir::Directory;

/// How long a browser waits for a replay before it is shown the progress.
const PATIENCE: Duration = Duration::from_millis(500);

/// The state passed to the handlers.
type Shared = State<Arc<Dashboard>>;

pub fn router(dashboard: Arc<Dashboard>, hosts: Hosts) -> Router {
    Router::new()
        .route("/", get(overview_page))
        .route("/scenarios", get(scenarios_page))
        .route("/scenarios/{name}", get(scenario_page))
        .route("/failures", get(failures_page))
        .route("/failures/{name}", get(failure_page))
        .route("/coverage", get(coverage_page))
        .route("/invariants", get(invariants_page))
        .route("/events", get(live::events))
        .route("/campaigns/start", post(start_campaign))
        .route("/campaigns/stop", post(stop_campaign))
        .route("/style.css", get(|| async { asset("text/css", style()) }))
        .route("/script.js", get(|| async { asset("text/javascript", script()) }))
        .fallback(|| async { missing("There is no such page.") })
        .layer(from_fn_with_state(Arc::new(hosts), guard))
        .with_state(dashboard)
}

fn asset(kind: &'static str, text: String) -> Response {
    ([(header::CONTENT_TYPE, kind)], text).into_response()
}

/// The styles of the pages and of the timelines in them.
fn style() -> String {
    let (timeline, controls, dark) = (svg::STYLE, figure::STYLE, svg::STYLE_DARK);
    let (history, history_dark) = (picture::svg::STYLE, picture::svg::STYLE_DARK);
    format!(
        "{timeline}{history}{controls}@media (prefers-color-scheme: dark) {{ {dark}{history_dark} }}\n{}",
        include_str!("assets/style.css")
    )
}

/// The scripts of the pages and of the timelines in them.
fn script() -> String {
    format!("{}\n{}", include_str!("assets/script.js"), figure::SCRIPT)
}

/// Runs blocking work on another thread, so that other requests are not delayed. An error becomes a page.
async fn run_blocking<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, Error> + Send + 'static,
) -> Result<T, Response> {
    let done = tokio::task::spawn_blocking(move || work().map_err(|error| error.to_string())).await;
    done.unwrap_or_else(|_| Err("this page could not be made; this is a bug in vopr, please report it".to_string()))
        .map_err(|error| failed(StatusCode::SERVICE_UNAVAILABLE, "That did not work", &error))
}

/// A page about the current content of the data directory. It updates itself.
async fn about_data(
    dashboard: Arc<Dashboard>,
    section: Section,
    title: &'static str,
    content: impl FnOnce(&Directory, &Dashboard) -> maud::Html + Send + 'static,
) -> Result<Html<String>, Response> {
    run_blocking(move || {
        let data = dashboard.store.read()?;
        Ok(shown(section, title, &html! { div #live { (summary::left_out(&data)) (content(&data, &dashboard)) } }))
    })
    .await
}

fn failed(status: StatusCode, title: &str, text: &str) -> Response {
    (status, shown(Section::None, title, &html! { h1 { (title) } p { (text) } })).into_response()
}

fn missing(text: &str) -> Response {
    failed(StatusCode::NOT_FOUND, "Not found", text)
}

fn shown(section: Section, title: &str, content: &maud::Html) -> Html<String> {
    Html(page(section, title, content).into_string())
}

async fn overview_page(State(dashboard): Shared) -> Result<Html<String>, Response> {
    about_data(dashboard, Section::Overview, "Overview", |data, dashboard| {
        overview::page(data, dashboard.store.directory(), dashboard.campaigns.as_ref())
    })
    .await
}

/// Starts the campaign that a form asks for, and shows the overview. The guard has checked that the form is the dashboard's.
async fn start_campaign(State(dashboard): Shared, form: String) -> Result<Redirect, Response> {
    run_blocking(move || {
        dashboard.campaigns.as_ref().map_or(Ok(()), |campaigns| campaigns.start(&form, &*dashboard.store.read()?))
    })
    .await?;
    Ok(Redirect::to("/"))
}

async fn stop_campaign(State(dashboard): Shared) -> Redirect {
    dashboard.campaigns.iter().for_each(Campaigns::stop);
    Redirect::to("/")
}

async fn scenarios_page(State(dashboard): Shared) -> Result<Html<String>, Response> {
    about_data(dashboard, Section::Scenarios, "Scenarios", |data, _| scenario::list(data)).await
}

async fn scenario_page(State(dashboard): Shared, Path(name): Path<String>) -> Result<Html<String>, Response> {
    let Some(scenario) = Scenario::find(&name) else {
        return Err(missing("There is no scenario of this name."));
    };
    let title = scenario.name;
    let content = move |data: &Directory, _: &Dashboard| scenario::page(&scenario, data);
    about_data(dashboard, Section::Scenarios, title, content).await
}

async fn failures_page(State(dashboard): Shared) -> Result<Html<String>, Response> {
    about_data(dashboard, Section::Failures, "Failures", |data, dashboard| {
        failure::list(data, dashboard.store.directory())
    })
    .await
}

async fn failure_page(
    State(dashboard): Shared,
    Path(name): Path<String>,
    headers: HeaderMap,
) -> Result<Response, Response> {
    let shared = dashboard.clone();
    let (data, found) = run_blocking(move || {
        let data = shared.store.read()?;
        let found = data.failures.iter().position(|failure| failure.is_called(&name));
        Ok((data, found))
    })
    .await?;
    let Some(found) = found else {
        return Err(missing("There is no failure of this name in the data directory; it may have been removed."));
    };
    let failure = &data.failures[found];
    let (job, title) = (dashboard.replays.of(failure), format!("Failure {}", failure.kmb.name()));
    // Only servers take long. A script expects the whole page in one answer.
    let is_browser = headers.get(header::ACCEPT).is_some_and(|kinds| kinds.as_bytes().starts_with(b"text/html"));
    if is_browser && failure.kmb.case.system == system_file::SYSTEM && timeout(PATIENCE, job.result()).await.is_err() {
        let page = shown(Section::Failures, &title, &failure::waiting(failure, job.percent()));
        return Ok(([(header::REFRESH, "1")], page).into_response());
    }
    let replay = job.result().await;
    dashboard.replays.shown(failure);
    let content = failure::page(&data, found, dashboard.store.directory(), &replay);
    Ok(shown(Section::Failures, &title, &content).into_response())
}

async fn coverage_page(State(dashboard): Shared, RawQuery(query): RawQuery) -> Result<Html<String>, Response> {
    let query = query.unwrap_or_default();
    about_data(dashboard, Section::Coverage, "Coverage", move |data, dashboard| {
        coverage::page(data, dashboard.store.directory(), &query)
    })
    .await
}

async fn invariants_page(State(dashboard): Shared) -> Result<Html<String>, Response> {
    about_data(dashboard, Section::Invariants, "Invariants", |data, _| invariant::page(data)).await
}
