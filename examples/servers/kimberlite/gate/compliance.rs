//! Models of consents, erasures, breaches and exports, and of the audit log that records them.

use std::collections::BTreeMap;

use base64::prelude::{BASE64_STANDARD, Engine};
use serde_json::{Value, json};

use crate::secrets::MARK;
use crate::session::Session;
use crate::step::Step;
use crate::tables::Tables;
use crate::verdict::{Checked, equal, fits, items};

const CONSENTS: &str = "a consent holds from its grant to its withdrawal";
const ERASURES: &str = "an erasure goes through its states, and counts its records";
const BREACHES: &str = "a breach is detected beyond its threshold, confirmed, and then resolved";
const EXPORTS: &str = "an export has the rows of its subject, and can be verified";
const AUDIT: &str = "the audit log has the actions of its tenant";
const SHARED: &str = "a tenant does not see the consents of another";
const DECLINED: &str = "a declined consent does not hold";
const RANGES: &str = "a request with an empty or excessive field is answered";

const HOUR: u64 = 3_600_000_000_000;
const PURPOSES: [&str; 13] = [
    "Marketing",
    "Analytics",
    "Contractual",
    "LegalObligation",
    "VitalInterests",
    "PublicTask",
    "Research",
    "Security",
    "Treatment",
    "Payment",
    "Operations",
    "PublicHealth",
    "Emergency",
];
const ARTICLES: [&str; 6] =
    ["Consent", "Contract", "LegalObligation", "VitalInterests", "PublicTask", "LegitimateInterests"];

#[derive(Default)]
pub struct Compliance {
    /// The consents of each subject, and whether each is withdrawn.
    consents: BTreeMap<String, Vec<(Value, bool)>>,
    /// The completed erasures.
    erasures: Vec<Value>,
    audit: Vec<Value>,
}

fn hours(record: &Value, from: &str, to: &str) -> Option<u64> {
    Some(record[to].as_u64()?.checked_sub(record[from].as_u64()?)? / HOUR)
}

impl Compliance {
    pub fn step(&mut self, session: &mut Session, step: &mut Step, tables: &mut Tables) -> Checked {
        let subject = format!("{}{}", step.pick(&["ann", "ann", "bob", "eve"]), session.caller.tenant);
        match step.below(8) {
            0..3 => self.consent(session, step, &subject)?,
            3 | 4 => self.erase(session, step, &subject)?,
            5 | 6 => self.breach(session, step)?,
            _ => self.export(session, step, &subject, tables)?,
        }
        if step.one_in(2) { self.check_audit(session, step, &subject) } else { Ok(()) }
    }

    fn record(&mut self, session: &Session, action: &str, subject: Option<&str>) {
        let (tenant, actor) = (session.caller.tenant, session.caller.actor());
        self.audit.push(json!({"tenant_id": tenant, "actor": actor, "action": action, "subject_id": subject}));
    }

    fn consent(&mut self, session: &mut Session, step: &mut Step, subject: &str) -> Checked {
        let purposes = [step.pick(&PURPOSES), PURPOSES[0]];
        let mut all = self.consents.remove(subject).unwrap_or_default();
        for _ in 0..=step.below(4) {
            if step.one_in(2) && !all.is_empty() {
                let place = step.place(all.len());
                let expected = if all[place].1 { Err("") } else { Ok(json!({})) };
                session.expect(
                    CONSENTS,
                    "ConsentWithdraw",
                    &json!({"consent_id": all[place].0["consent_id"]}),
                    expected,
                )?;
                if !std::mem::replace(&mut all[place].1, true) {
                    self.record(session, "ConsentWithdrawn", Some(subject));
                }
                continue;
            }
            let scope =
                step.pick(&["AllData", "AllData", "AllData", "ContactInfo", "AnalyticsOnly", "ContractualNecessity"]);
            let mut grant = json!({
                "subject_id": subject, "purpose": step.pick(&purposes), "scope": scope,
                "basis": step.one_in(2).then(|| json!({"article": step.pick(&ARTICLES), "justification": "why"})),
                "terms_version": step.pick(&[None, Some("v2")]),
                "accepted": !(step.one_in(4) && (scope != "AllData" || session.hazards.take(DECLINED))),
            });
            grant["consent_id"] = session.expect(CONSENTS, "ConsentGrant", &grant, Ok(json!({})))?["consent_id"].take();
            self.record(session, "ConsentGranted", Some(subject));
            all.push((grant, false));
        }
        self.consents.insert(subject.into(), all.clone());
        if step.one_in(8) && session.hazards.take(SHARED) {
            session.caller.tenant += 1;
            all.clear();
        }
        for purpose in purposes {
            let holds = |(it, is_withdrawn): &(Value, bool)| {
                !is_withdrawn && it["purpose"] == purpose && it["scope"] == "AllData" && it["accepted"] == true
            };
            let expected = json!({"is_valid": all.iter().any(holds)});
            session.expect(
                CONSENTS,
                "ConsentCheck",
                &json!({"subject_id": subject, "purpose": purpose}),
                Ok(expected),
            )?;
        }
        let only_valid = step.one_in(2);
        let listed: Value = all.into_iter().filter(|it| !(only_valid && it.1)).map(|it| it.0).collect();
        let fields = json!({"subject_id": subject, "valid_only": only_valid});
        session.expect(CONSENTS, "ConsentList", &fields, Ok(json!({"consents": listed}))).map(drop)
    }

    fn erase(&mut self, session: &mut Session, step: &mut Step, subject: &str) -> Checked {
        if step.one_in(16) {
            return session.expect(ERASURES, "ErasureRequest", &json!({"subject_id": ""}), Err("")).map(drop);
        }
        let mut state =
            json!({"subject_id": subject, "status": "Pending", "records_erased": 0, "streams_affected": []});
        let opened = session.expect(
            ERASURES,
            "ErasureRequest",
            &json!({"subject_id": subject}),
            Ok(json!({"request": state})),
        )?;
        self.record(session, "ErasureRequested", Some(subject));
        equal(
            ERASURES,
            "the deadline",
            &hours(&opened["request"], "requested_at_nanos", "deadline_nanos"),
            &Some(30 * 24),
        )?;
        let (id, mut total) = (&opened["request"]["request_id"], 0);
        for turn in 0..step.below(7) {
            let (status, mut next) = (&state["status"], state.clone());
            let remaining = status["InProgress"]["streams_remaining"].as_u64();
            let (kind, mut fields, is_valid) = match (step.below(6), turn) {
                (0..3, 0) | (3, 1..) => {
                    let streams: Vec<_> = (0..=step.below(3)).collect();
                    next["status"] = json!({"InProgress": {"streams_remaining": streams.len()}});
                    next["streams_affected"] = json!(streams);
                    ("ErasureMarkProgress", json!({"streams": streams}), status == "Pending")
                }
                (0..4, _) if remaining != Some(0) || session.hazards.take(RANGES) => {
                    let (records, left) = (step.below(9), remaining.and_then(|it| it.checked_sub(1)));
                    total += left.map_or(0, |_| records);
                    next["status"] = json!({"InProgress": {"streams_remaining": left}});
                    next["records_erased"] = json!(total);
                    let fields = json!({"stream_id": left.unwrap_or(0), "records_erased": records});
                    ("ErasureMarkStreamErased", fields, left.is_some())
                }
                (0..5, _) => {
                    next["status"] = json!({"Complete": {"total_records": total}});
                    ("ErasureComplete", json!({}), status == "Pending" || remaining.is_some())
                }
                _ => {
                    let basis =
                        json!({"basis": step.pick(&["LegalObligation", "PublicHealth", "Archiving", "LegalClaims"])});
                    next["status"] = json!({"Exempt": basis});
                    ("ErasureExempt", basis, status["Complete"].is_null())
                }
            };
            fields["request_id"] = id.clone();
            session.expect(ERASURES, kind, &fields, is_valid.then(|| json!({})).ok_or(""))?;
            state = if is_valid { next } else { state };
            if is_valid && kind == "ErasureComplete" {
                self.erasures.push(json!({"request_id": id, "subject_id": subject, "records_erased": total}));
                self.record(session, "ErasureCompleted", Some(subject));
            } else if is_valid && kind == "ErasureExempt" {
                self.record(session, "ErasureExempted", Some(subject));
            }
            session.expect(ERASURES, "ErasureStatus", &json!({"request_id": id}), Ok(json!({"request": state})))?;
        }
        let list = session.expect(ERASURES, "ErasureList", &json!({}), Ok(json!({})))?;
        let own = |it: &Value| (it["subject_id"] == subject).then(|| it.clone());
        let expected = self.erasures.iter().filter_map(own).collect();
        fits(ERASURES, "the list", &items(&list["audit"]).filter_map(own).collect(), &expected)
    }

    fn breach(&mut self, session: &mut Session, step: &mut Step) -> Checked {
        let classes = ["Public", "Deidentified", "Confidential", "Financial", "PII", "Sensitive", "PHI", "PCI"];
        let (places, excess) = ([step.below(8), step.below(4)], step.pick(&[1, 0, 1000]));
        let by_class = (excess > 0).then_some(["Low", "Medium", "High", "Critical"][places[0].max(places[1]) / 2]);
        let classes = places.map(|place| classes[place]);
        let (indicator, severity) = match step.below(4) {
            0 => (json!({"PrivilegeEscalation": {"from_role": "User", "to_role": "Admin"}}), Some("High")),
            1 => (json!({"MassDataExport": {"records": 1000 + excess, "data_classes": classes}}), by_class),
            2 => {
                let fields = json!({"bytes_exported": (100 << 20) + excess, "data_classes": classes});
                (json!({"DataExfiltrationPattern": fields}), by_class)
            }
            _ => {
                let hour = step.pick(&[0, 8, 9, 16, 17, 23]);
                (json!({"UnusualAccessTime": {"hour": hour}}), (!(9..17).contains(&hour)).then_some("Low"))
            }
        };
        let expected = json!({"event": severity.map(|it| json!({"severity": it, "status": "Detected"}))});
        let event = &session.expect(
            BREACHES,
            "BreachReportIndicator",
            &json!({"indicator": indicator}),
            Ok(expected),
        )?["event"];
        if event.is_null() {
            return Ok(());
        }
        self.record(session, "BreachDetected", None);
        equal(BREACHES, "the deadline", &hours(event, "detected_at_nanos", "notification_deadline_nanos"), &Some(72))?;
        let (fields, mut stage) = (json!({"event_id": event["event_id"], "remediation": "done"}), 0);
        for _ in 0..step.below(5) {
            let from = step.below(2);
            let (kind, action) = [("BreachConfirm", "BreachNotified"), ("BreachResolve", "BreachResolved")][from];
            session.expect(BREACHES, kind, &fields, (from == stage).then(|| json!({})).ok_or(""))?;
            if from == stage {
                stage += 1;
                self.record(session, action, None);
            }
        }
        let status = &json!(["Detected", {"Confirmed": {}}, {"Resolved": {"remediation": "done"}}])[stage];
        session
            .expect(BREACHES, "BreachQueryStatus", &fields, Ok(json!({"report": {"event": {"status": status}}})))
            .map(drop)
    }

    fn export(&mut self, session: &mut Session, step: &mut Step, subject: &str, tables: &mut Tables) -> Checked {
        tables.need(session, "people")?;
        // Another tenant has rows of the second one.
        let (subject, format) = (step.pick(&[subject, subject, "ann2"]), step.pick(&["Json", "Csv"]));
        let cells =
            |columns| tables.oracle.cells(&format!("SELECT {columns} FROM people WHERE subject_id = '{subject}'"));
        let fields = json!({
            "subject_id": subject, "requester_id": "test", "format": format, "stream_ids": [],
            "max_records_per_stream": step.pick(&[0, 3]),
        });
        let count = cells("id").len();
        let expected = json!({"export": {"subject_id": subject, "requester_id": "test", "record_count": count}});
        let export = &session.expect(
            EXPORTS,
            "ExportSubject",
            &fields,
            (count > 0).then_some(expected).ok_or("ExportNotFound"),
        )?["export"];
        let Some(encoded) = export["body_base64"].as_str() else { return Ok(()) };
        self.record(session, "DataExported", Some(subject));
        let body = String::from_utf8_lossy(&BASE64_STANDARD.decode(encoded).unwrap_or_default()).into_owned();
        equal(EXPORTS, &body, &body.matches(MARK).count(), &cells("ssn, mail, card").len())?;
        // CSV doubles the quotes inside a field.
        let quoted = if format == "Csv" { format!("\"\"{subject}\"\"") } else { format!(" \"{subject}\"") };
        equal(EXPORTS, &body, &body.matches(&quoted).count(), &count)?;
        let suffix = step.pick(&["", " "]);
        let fields = json!({"export_id": export["export_id"], "body_base64": BASE64_STANDARD.encode(body + suffix)});
        session.expect(EXPORTS, "VerifyExport", &fields, Ok(json!({"valid": suffix.is_empty()}))).map(drop)
    }

    /// The whole log agrees with the model, and a filtered one with the whole.
    fn check_audit(&self, session: &mut Session, step: &mut Step, subject: &str) -> Checked {
        let own: Vec<_> = self.audit.iter().filter(|it| it["tenant_id"] == session.caller.tenant).collect();
        session.expect(AUDIT, "VerifyAuditChain", &json!({}), Ok(json!({"ok": true, "event_count": own.len()})))?;
        let all = &session.expect(AUDIT, "AuditQuery", &json!({}), Ok(json!({"events": own})))?["events"];
        let [from, to] =
            [(); 2].map(|()| step.below(16).checked_sub(8).and_then(|it| all[it]["timestamp_nanos"].as_u64()));
        let (subject, actor) = (step.one_in(3).then_some(subject), step.one_in(3).then(|| session.caller.actor()));
        let action = step.pick(&[None, None, None, Some("Consent"), Some("Erasure"), Some("Breach")]);
        let limit = step.pick(&[None, None, Some(1), Some(2)]);
        let is_wanted = |it: &&Value| {
            (from..=to.or(Some(u64::MAX))).contains(&it["timestamp_nanos"].as_u64())
                && subject.is_none_or(|subject| it["subject_id"] == subject)
                && actor.as_ref().is_none_or(|actor| it["actor"] == *actor)
                && it["action"].as_str().is_some_and(|it| it.starts_with(action.unwrap_or_default()))
        };
        let wanted: Vec<_> = items(all).filter(is_wanted).take(limit.unwrap_or(usize::MAX)).collect();
        let filter = json!({
            "subject_id": subject, "actor": actor, "action_type": action, "time_from_nanos": from, "time_to_nanos": to,
            "limit": limit,
        });
        session.expect(AUDIT, "AuditQuery", &filter, Ok(json!({"events": wanted}))).map(drop)
    }
}
