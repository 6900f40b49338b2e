/**
 * Opens the table of all modes, and returns each cell's name, such as "C10 raft:lease", and the address of its story.
 *
 * @param {import("playwright-core").Page} page
 * @param {string} address of the page
 */
export async function listCells(page, address) {
  await page.goto(`${address}#comparison?modes=all`);
  const cells = page.locator("td > .hazard-cell[href]");
  await cells.first().waitFor();
  return cells.evaluateAll((all) =>
    all.map((cell) => ({
      name: `${cell.dataset.address} ${cell.closest("tr").dataset.topology}`,
      link: String(cell.getAttribute("href")),
    })),
  );
}
