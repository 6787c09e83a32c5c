//! Writes `simulator.js` and `simulator_bg.wasm` for a module: `splitbrain-bindgen MODULE FOLDER`.

use wasm_bindgen_cli_support::Bindgen;

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let [module, folder] = <[String; 2]>::try_from(Vec::from_iter(std::env::args().skip(1)))
        .map_err(|found| format!("found {found:?}, expected a module and a folder"))?;

    let mut bindgen = Bindgen::new();
    bindgen.input_path(module).out_name("simulator").web(true)?.remove_name_section(true).generate(&folder)?;

    // QuickJS imports a clock, with which it seeds its tables. No script can see it, so it may stand still.
    let path = format!("{folder}/simulator.js");
    let glue = std::fs::read_to_string(&path)?;
    let import = glue.lines().find(|line| line.ends_with(r#"from "env""#)).ok_or("the module imports no clock")?;
    let name = import.split(' ').nth(3).ok_or("the import has no name")?;
    std::fs::write(path, glue.replacen(import, &format!("const {name} = {{ __rquickjs_host_now_us: () => 0 }};"), 1))?;
    Ok(())
}
