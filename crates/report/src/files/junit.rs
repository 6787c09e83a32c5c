//! Reports sweeps in the JUnit format, which most CI servers display.

use quick_xml::Writer;
use quick_xml::events::{BytesDecl, BytesText, Event};
use splitbrain_core::text::escape::{joined, line};
use splitbrain_scenario::VerdictKind;
use splitbrain_search::sweep::SweepReport;
use std::io;

/// Formats one test case for each sweep. One that has not ended has no report, and counts as an error.
pub fn text(sweeps: &[(String, Option<SweepReport>)]) -> String {
    let mut xml = Writer::new_with_indent(Vec::new(), ' ', 2);
    write_suite(&mut xml, sweeps).expect("a vector can grow");
    String::from_utf8(xml.into_inner()).expect("all parts are text") + "\n"
}

fn write_suite(xml: &mut Writer<Vec<u8>>, sweeps: &[(String, Option<SweepReport>)]) -> io::Result<()> {
    let reports = || sweeps.iter().filter_map(|(_, report)| report.as_ref());
    let failed = reports().filter(|report| report.verdict != VerdictKind::Pass).count();
    let unfinished = sweeps.len() - reports().count();

    xml.write_event(Event::Decl(BytesDecl::new("1.0", Some("UTF-8"), None)))?;
    let mut suite = xml
        .create_element("testsuite")
        .with_attribute(("name", "splitbrain"))
        .with_attribute(("tests", sweeps.len().to_string().as_str()))
        .with_attribute(("failures", failed.to_string().as_str()));
    if unfinished > 0 {
        suite = suite.with_attribute(("errors", unfinished.to_string().as_str()));
    }
    suite.write_inner_content(|xml| sweeps.iter().try_for_each(|(id, report)| write_case(xml, id, report.as_ref())))?;
    Ok(())
}

fn write_case(xml: &mut Writer<Vec<u8>>, id: &str, report: Option<&SweepReport>) -> io::Result<()> {
    // XML allows no control characters, not even as entities.
    let case = xml.create_element("testcase").with_attributes([("classname", "splitbrain"), ("name", &line(id))]);
    match report {
        Some(report) if report.verdict == VerdictKind::Pass => case.write_empty()?,
        Some(report) => case.write_inner_content(|xml| write_failure(xml, report))?,
        None => case.write_inner_content(write_error)?,
    };
    Ok(())
}

fn write_failure(xml: &mut Writer<Vec<u8>>, report: &SweepReport) -> io::Result<()> {
    let shortest = report.failures.iter().map(|group| {
        let seen = group.evidence.first().map_or(String::new(), |evidence| format!(": {evidence}"));
        format!("{}{seen} (shortest with seed {})", group.cause, group.shortest)
    });
    let lines: Vec<String> = report.reasons.iter().cloned().chain(shortest).collect();
    xml.create_element("failure")
        .with_attribute(("message", report.verdict.to_string().as_str()))
        .write_text_content(BytesText::new(joined(lines).trim_end()))?;
    Ok(())
}

fn write_error(xml: &mut Writer<Vec<u8>>) -> io::Result<()> {
    let message = "the sweep has ended before this scenario had a result";
    xml.create_element("error").with_attribute(("message", message)).write_empty()?;
    Ok(())
}
